package io.floe.storage.format;

import io.floe.model.StoreIncarnation;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;

/// The identity of a store (`store.meta`): its incarnation, 8 bytes. It is written last when a
/// directory is made, so a directory that has it has everything.
public record StoreMeta(StoreIncarnation incarnation) {
  public byte[] encode() {
    return ChecksummedFile.encode(
        ChecksummedFile.Kind.META, ByteBuffer.allocate(8).putLong(incarnation.value()).array());
  }

  public static StoreMeta decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.META, file, name);
    return new StoreMeta(new StoreIncarnation(payload.getLong()));
  }
}
