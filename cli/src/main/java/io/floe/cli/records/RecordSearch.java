package io.floe.cli.records;

import io.floe.adminclient.RemoteHeader;
import io.floe.adminclient.RemoteRecord;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.Terminal;
import io.floe.cli.schema.RemoteDecoder;
import io.floe.http.filter.RecordFilter;
import io.floe.http.filter.RecordMatcher;
import io.floe.model.bytes.MessageFormats;
import io.floe.schemas.Decoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tests the records of `floe consume` against its filter, and shows the progress.
///
/// Thread-safety: none.
final class RecordSearch implements Predicate<RemoteRecord>, AutoCloseable {
  private final BootstrapOption node;
  private final @Nullable RecordMatcher matcher;
  private final Terminal terminal = Terminal.standardError();
  private @Nullable RemoteDecoder decoder;
  private long scanned;

  RecordSearch(BootstrapOption node, @Nullable RecordFilter filter) {
    this.node = node;
    matcher = filter == null ? null : new RecordMatcher(filter, this::decode);
  }

  private Decoded decode(ByteBuffer bytes, @Nullable ByteBuffer header) {
    if (decoder == null) {
      decoder = new RemoteDecoder(node);
    }
    return decoder.decode(
        MessageFormats.bytesOf(bytes), header == null ? null : MessageFormats.bytesOf(header));
  }

  @Override
  public boolean test(RemoteRecord record) {
    if (matcher == null) {
      return true;
    }
    scanned++;
    boolean matches =
        matcher.matches(
            wrap(record.key()),
            wrap(record.value()),
            visitor -> {
              for (RemoteHeader header : record.headers()) {
                if (!visitor.visit(
                    StandardCharsets.UTF_8.encode(header.name()), wrap(header.value()))) {
                  return false;
                }
              }
              return true;
            });
    if (!matches) {
      terminal.progress(() -> "searched " + Nouns.counted(scanned, "record"));
    }
    return matches;
  }

  private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  /// Makes room for a record on the terminal.
  void clearProgress() {
    terminal.clearProgress();
  }

  @Override
  public void close() {
    clearProgress();
    if (decoder != null) {
      decoder.close();
    }
  }
}
