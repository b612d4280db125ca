package io.floe.storage.remote;

import io.floe.model.ObjectKey;
import io.floe.storage.StoreException;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Uploads a sealed segment with one put, and reads its footer back. It holds one slice in memory.
///
/// Thread-safety: any thread that may block.
public final class SegmentUpload {
  private SegmentUpload() {}

  /// Returns what the metadata needs to know of the new object.
  ///
  /// @throws StoreException if the segment cannot be read, or is not what was sealed. Nothing was
  ///   put
  /// @throws ObjectStoreException if the object may be missing or wrong
  public static SegmentObject run(UploadSource source, ObjectStore store, ObjectKey key)
      throws StoreException, ObjectStoreException {
    UploadScan.Result scan = UploadScan.of(source);
    SegmentFooter footer = scan.footer();
    byte[] encoded = footer.encode();
    store.put(
        key.toString(),
        new ObjectBody(
            footer.sizeBytes() + encoded.length,
            scan.md5(),
            () -> new UploadStream(source, scan.readable(), encoded)));
    byte[] stored = new byte[encoded.length];
    store.get(key.toString(), footer.sizeBytes(), List.of(ByteBuffer.wrap(stored)));
    if (!Arrays.equals(stored, encoded)) {
      throw new ObjectStoreException(
          ObjectStoreException.Kind.CORRUPT, "object " + key + " differs from what was put");
    }
    return new SegmentObject(
        key,
        source.spec().baseOffset(),
        footer.endOffset(),
        footer.digest(),
        footer.maxTimestamp(),
        footer.sizeBytes(),
        encoded.length);
  }
}
