package io.floe.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.embedded.EmbeddedCursor.Saving;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Appends batches and moves a cursor until it is killed, and says what was done, line by line.
///
/// A batch is `count` records of the text `batch/count`; a line `A batch count` follows its append.
/// A line `C offset` says that a cursor was saved there. With `WRITTEN` it is saved now and then
/// only, since that syncs everything.
final class KillProgram {
  private KillProgram() {}

  public static void main(String[] args) {
    Sync sync = Sync.valueOf(args[1]);
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(64 << 10).withSync(sync);
    try (EmbeddedLog log = EmbeddedLog.open(Path.of(args[0]), settings)) {
      EmbeddedTopic topic = log.topic("t");
      EmbeddedCursor cursor = topic.cursor("c");
      long batch = topic.endOffset();
      System.out.println("READY");
      while (true) {
        int count = 1 + (int) (batch % 50);
        List<byte[]> values = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          values.add((batch + "/" + count).getBytes(UTF_8));
        }
        long first = topic.appendBatch(values);
        System.out.println("A " + batch + " " + count + " " + first);
        boolean isSaving = sync == Sync.EACH || batch % 16 == 0;
        if (isSaving && cursor.next(Saving.AT_MOST_ONCE) != null) {
          System.out.println("C " + cursor.position());
        }
        System.out.flush();
        batch++;
      }
    }
  }
}
