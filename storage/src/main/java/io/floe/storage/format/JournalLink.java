package io.floe.storage.format;

import io.floe.model.StoreIncarnation;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// The file `journal.link`, which ties a store's directory to its journal on another volume. Each
/// side has one. They are rewritten in turn, and each write names the token of the other side's
/// last one. Whatever write a crash interrupts, one file then follows the other. An older copy of
/// either side stops matching within three writes.
///
/// ```
///   owner 8 | incarnation 8 | number 8 | token 8 | previous token 8 | path of the other side…
/// ```
///
/// @param owner see [StoreMeta#owner()]
/// @param incarnation of the store's directory
/// @param number rises with each write, to tell which side is the older one
/// @param token random
public record JournalLink(
    StoreIncarnation owner,
    StoreIncarnation incarnation,
    long number,
    long token,
    long previousToken,
    Path otherSide) {

  /// Whether the two sides belong together.
  public boolean matches(JournalLink other) {
    return previousToken == other.token || other.previousToken == token;
  }

  public byte[] encode() {
    byte[] path = otherSide.toString().getBytes(StandardCharsets.UTF_8);
    ByteBuffer payload = ByteBuffer.allocate(40 + path.length);
    payload.putLong(owner.value()).putLong(incarnation.value());
    payload.putLong(number).putLong(token).putLong(previousToken).put(path);
    return ChecksummedFile.encode(ChecksummedFile.Kind.JOURNAL_LINK, payload.array());
  }

  public static JournalLink decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.JOURNAL_LINK, file, name);
    return new JournalLink(
        new StoreIncarnation(payload.getLong()),
        new StoreIncarnation(payload.getLong()),
        payload.getLong(),
        payload.getLong(),
        payload.getLong(),
        Path.of(StandardCharsets.UTF_8.decode(payload).toString()));
  }
}
