package io.floe.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Json;
import io.floe.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// What `floe produce` tells of lines that are not stored as given.
class ImportTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final ImportWarnings warnings =
      new ImportWarnings(
          new Terminal(new PrintStream(err, true, UTF_8), false),
          () -> OptionalLong.of(Duration.ofDays(7).toMillis()),
          () -> {
            throw new CommandFailure("no registry");
          });

  private String warningsOf(String fields) throws IOException {
    err.reset();
    warnings.check(JsonRecord.parse("{\"value\":\"v\"," + fields + "}"), 3);
    return err.toString(UTF_8);
  }

  @Test
  void namesTheFirstFailedLineToResumeFrom() {
    ProduceOutcome outcome = new ProduceOutcome();
    outcome.add(1, null);
    outcome.add(3, new IOException());
    outcome.add(2, new IOException());
    assertThat(outcome.advice()).isEqualTo("; resume from line 2 (tail -n +2)");
    outcome.add(4, null);
    assertThat(outcome.advice()).contains("from line 2", "failed is 3", "stored is 4");
  }

  @Test
  void warnsOnceOfExpiredTimesAndOfSeconds() throws IOException {
    long now = System.currentTimeMillis();
    assertThat(warningsOf("\"timestamp\":" + (now - Duration.ofDays(6).toMillis()))).isEmpty();
    assertThat(warningsOf("\"timestamp\":" + (now - Duration.ofDays(8).toMillis())))
        .contains("line 3 is older");
    assertThat(warningsOf("\"timestamp\":" + now / 1000)).contains("1970").doesNotContain("older");
  }

  @Test
  void aDecodedValueIsEncodedOrWarnedOf() throws IOException {
    String data = "{\"a\":[1.10,{\"b\":12345678901234567890.5}]}";
    String field = "\"decodedValue\":{\"data\":" + data + ",\"schemaId\":1}";

    assertThat(warningsOf(field)).contains("is ignored", "--value-schema");
    JsonRecord exported = JsonRecord.parse("{" + field + ",\"valueBase64\":\"AAAAAAEC\"}");
    assertThat(exported.withDecoded(false, true).value).asString(UTF_8).isEqualTo(data);
    JsonRecord rewritten = JsonRecord.parse("{" + field + ",\"value\":\"{}\"}");
    assertThat(rewritten.withDecoded(false, true).value).asString(UTF_8).isEqualTo("{}");
  }

  @Test
  void anExportHasNoControlCharacters() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    String text = "ü" + Character.toString(0x9b) + Character.toString(0x202e);
    Json.line(out, json -> json.writeStringField("a", text));
    assertThat(out.toString(UTF_8)).isEqualTo("{\"a\":\"ü\\u009b\\u202e\"}\n");
  }
}
