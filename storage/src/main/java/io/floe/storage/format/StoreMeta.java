package io.floe.storage.format;

import io.floe.model.StoreIncarnation;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;

/// The identity of a store (`store.meta`): its incarnation, 8 bytes. It is written last when a
/// directory is made, so a directory that has it has everything.
///
/// @param isWriteAhead whether the store may use [io.floe.storage.JournalFormat#WRITE_AHEAD] and
///   the [NewSegments] file. That is version 2 of this file, which releases up to 0.2.0 refuse
public record StoreMeta(StoreIncarnation incarnation, boolean isWriteAhead) {
  public byte[] encode() {
    return ChecksummedFile.encode(
        ChecksummedFile.Kind.META,
        isWriteAhead ? 2 : 1,
        ByteBuffer.allocate(8).putLong(incarnation.value()).array());
  }

  public static StoreMeta decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.META, file, name);
    return new StoreMeta(
        new StoreIncarnation(payload.getLong()), ChecksummedFile.version(file) == 2);
  }
}
