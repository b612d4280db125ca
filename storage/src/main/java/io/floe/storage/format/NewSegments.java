package io.floe.storage.format;

import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The descriptors of segments that have no files of their own yet (`new-segments`). A failover
/// opens thousands of segments with one write of this file.
///
/// ```
///   { length 4 | the bytes of a descriptor file }…
/// ```
public record NewSegments(List<byte[]> descriptors) {
  public byte[] encode() {
    ByteBuffer payload =
        ByteBuffer.allocate(descriptors.stream().mapToInt(each -> 4 + each.length).sum());
    descriptors.forEach(each -> payload.putInt(each.length).put(each));
    return ChecksummedFile.encode(ChecksummedFile.Kind.NEW_SEGMENTS, payload.array());
  }

  public static NewSegments decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.NEW_SEGMENTS, file, name);
    List<byte[]> descriptors = new ArrayList<>();
    while (payload.hasRemaining()) {
      byte[] descriptor = new byte[payload.getInt()];
      payload.get(descriptor);
      descriptors.add(descriptor);
    }
    return new NewSegments(descriptors);
  }
}
