package io.floe.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class ReadyLineTest {

  @Test
  void tellsTheNativeListenerOnlyWhenThereIsOne() {
    ReadyLine with = new ReadyLine(7, "h:2", "h:1", "h:3", "/d", "io_uring", null, "h:4");
    assertThat(with.format()).endsWith(",\"native\":\"h:4\"}");
    assertThat(ReadyLine.parse(with.format())).isEqualTo(with);
    ReadyLine without = new ReadyLine(7, "h:2", "h:1", "h:3", "/d", "io_uring");
    assertThat(without.format()).doesNotContain("native");
    assertThat(ReadyLine.parse(without.format())).isEqualTo(without);
  }

  @Test
  void writesOneJsonObjectWithTheDocumentedFields() {
    ReadyLine ready =
        new ReadyLine(
            1, "127.0.0.1:9092", "127.0.0.1:25520", "127.0.0.1:4", "/a \"b\"", "io_uring");

    assertThat(ready.format())
        .isEqualTo(
            "READY"
                + " {\"nodeId\":1,\"kafka\":\"127.0.0.1:9092\",\"cluster\":\"127.0.0.1:25520\",\"data\":\"127.0.0.1:4\",\"dataDir\":\"/a"
                + " \\\"b\\\"\",\"io\":\"io_uring\"}");
  }

  @Test
  void readsWhatItWrites() {
    ReadyLine ready = new ReadyLine(7, "[::1]:9092", "h:1", "h:3", "/données", "file_channel");

    assertThat(ReadyLine.parse(ready.format())).isEqualTo(ready);
  }

  @Test
  void hasTheHttpAddressUnlessThatListenerIsOff() {
    ReadyLine ready = new ReadyLine(7, "h:2", "h:1", "h:3", "/d", "io_uring");

    assertThat(ready.withHttp(null, null).format()).doesNotContain("http");
    ReadyLine with = ready.withHttp("h:9640", "https://h:9640");
    assertThat(with.format()).endsWith(",\"http\":\"h:9640\",\"httpUrl\":\"https://h:9640\"}");
    assertThat(ReadyLine.parse(with.format())).isEqualTo(with);
  }

  @Test
  void tellsTheWalrusListenerOnlyWhenThereIsOne() {
    ReadyLine ready = new ReadyLine(7, "h:2", "h:1", "h:3", "/d", "io_uring", "h:9091", null);

    assertThat(ready.format()).endsWith(",\"walrus\":\"h:9091\"}");
    assertThat(ReadyLine.parse(ready.format())).isEqualTo(ready);
    assertThat(new ReadyLine(7, "h:2", "h:1", "h:3", "/d", "io_uring").format())
        .doesNotContain("walrus");
  }

  @Test
  void leavesUnknownFieldsAlone() {
    String line = new ReadyLine(7, "h:2", "h:1", "h:3", "/d", "io_uring").format();
    String newer = line.replace("{", "{\"later\":{\"a\":[1,2]},");

    assertThat(ReadyLine.parse(newer).nodeId()).isEqualTo(7);
  }

  @Test
  void namesTheFieldThatIsMissing() {
    assertThatThrownBy(() -> ReadyLine.parse("READY {\"nodeId\":1}"))
        .hasMessageContaining("without kafka");
  }

  @Test
  void refusesWhatIsNoReadyLine() {
    assertThatThrownBy(() -> ReadyLine.parse("READY")).hasMessageContaining("no READY line");
    assertThatThrownBy(() -> ReadyLine.parse("READY {\"nodeId\":")).hasMessageContaining("READY");
    assertThat(ReadyLine.isReady("ready {}")).isFalse();
  }
}
