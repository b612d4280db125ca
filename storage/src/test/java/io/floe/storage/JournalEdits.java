package io.floe.storage;

import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Rewrites the journal of a closed store without its images, which would otherwise heal the damage
/// that a test does to a data file.
public final class JournalEdits {
  private static final int FROM = 49;
  private static final int END = 73;
  private static final int END_BYTES = 24;

  private JournalEdits() {}

  /// As for segments whose images the journal has since overwritten.
  public static void dropImages(Path store) throws IOException {
    rewrite(store, false);
  }

  /// As releases up to 0.2.0 left it. They wrote a data file together with its record, so the last
  /// group of the journal may be torn in the file.
  public static void asOfAnEarlierRelease(Path store) throws IOException {
    rewrite(store, true);
  }

  private static void rewrite(Path store, boolean isEarlier) throws IOException {
    for (int i = 0; i < 2; i++) {
      Path journal = new StoreLayout(store).journal(i);
      ByteBuffer old = ByteBuffer.wrap(Files.readAllBytes(journal));
      ByteBuffer edited = ByteBuffer.allocate(old.capacity());
      Map<Long, byte[]> ends = new HashMap<>();
      int at = 0;
      while (old.getInt(at) == TailJournal.MAGIC && old.getLong(at + 16) == old.getLong(16)) {
        int blocks = old.getInt(at + 36);
        ByteBuffer block = edited.slice(edited.position(), TailJournal.BLOCK_BYTES);
        block.put(old.slice(at, TailJournal.BLOCK_HEADER_BYTES));
        putWithoutImages(payload(old, at, blocks), block, isEarlier ? ends : null);
        block.putInt(36, 1).putInt(40, block.position() - TailJournal.BLOCK_HEADER_BYTES);
        block.putInt(4, TailJournal.blockCrc(block, 0, new CRC32C()));
        edited.position(edited.position() + TailJournal.BLOCK_BYTES);
        at += blocks * TailJournal.BLOCK_BYTES;
      }
      Files.write(journal, edited.array());
    }
  }

  private static ByteBuffer payload(ByteBuffer file, int first, int blocks) {
    ByteBuffer payload = ByteBuffer.allocate(blocks * TailJournal.BLOCK_PAYLOAD_BYTES);
    for (int i = 0; i < blocks; i++) {
      int at = first + i * TailJournal.BLOCK_BYTES;
      payload.put(file.slice(at + TailJournal.BLOCK_HEADER_BYTES, file.getInt(at + 40)));
    }
    return payload.flip();
  }

  /// @param ends each segment's previous end, if the records are to be an earlier release's
  private static void putWithoutImages(
      ByteBuffer payload, ByteBuffer target, @Nullable Map<Long, byte[]> ends) {
    while (payload.hasRemaining()) {
      boolean isRelease = payload.get(payload.position()) == 2;
      byte[] bytes = new byte[isRelease ? TailRecord.RELEASED_BYTES : TailRecord.HEADER_BYTES];
      payload.get(bytes);
      ByteBuffer record = ByteBuffer.wrap(bytes);
      payload.position(payload.position() + record.getShort(2) + record.getInt(4));
      record.putShort(2, (short) 0).putInt(4, 0);
      if (ends != null && !isRelease) {
        byte[] previous =
            ends.put(record.getLong(8), Arrays.copyOfRange(bytes, END, END + END_BYTES));
        if (bytes[0] == 4) {
          bytes[0] = 1;
          if (previous != null) {
            record.put(FROM, previous);
          }
        }
      }
      target.put(bytes);
    }
  }
}
