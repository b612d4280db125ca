package io.floe.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.EncoderBase;
import io.floe.cli.output.ControlCharacters;
import io.floe.cli.output.Json;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes an event as one JSON object on one line, in UTF-8.
///
/// The key-value pairs are nested in `fields`, so that none can replace a fixed field. Their values
/// are always strings, because log stores refuse a field whose type changes.
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

  private final Supplier<@Nullable Integer> nodeId;

  JsonLogEncoder(Supplier<@Nullable Integer> nodeId) {
    this.nodeId = nodeId;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    Integer node = nodeId.get();
    String stackTrace = LogEvents.stackTrace(event);
    String object =
        Json.object(
            json -> {
              json.writeStringField("time", TIME.format(event.getInstant()));
              json.writeStringField("level", event.getLevel().toString());
              Json.known(json, "node", node == null ? -1 : node);
              json.writeStringField("logger", event.getLoggerName());
              json.writeStringField("thread", event.getThreadName());
              json.writeStringField("message", LogEvents.message(event));
              if (stackTrace != null) {
                json.writeStringField("exception", stackTrace);
              }
              Json.strings(json, "fields", LogEvents.fields(event));
            });
    // JSON allows some characters raw that terminals act on, or that tools take for a line end.
    return (ControlCharacters.escape(object) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }
}
