package io.floe.cli.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.cli.process.Launcher;
import io.floe.server.ServerSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Configuration files as people write and save them.
final class ConfigFileTest {
  private static final Path SAMPLE = Launcher.home().resolve("config/floe.conf");

  private final ConfigCheck check = new ConfigCheck();

  @TempDir Path dir;

  private String write(String name, String text, Charset charset) throws IOException {
    Path file = dir.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text, charset).toString();
  }

  private String file(String text) throws IOException {
    return write("floe.conf", text, UTF_8);
  }

  /// The mistakes, with paths relative to the test's directory.
  private List<String> mistakesIn(String file) {
    return check.mistakes("-c", file).stream().map(each -> each.replace(dir + "/", "")).toList();
  }

  @Test
  void theSampleIsValidAsItIsAndWithEveryExampleTurnedOn() throws IOException {
    ServerSettings single = check.server("-c", SAMPLE.toString());
    assertThat(single.seeds()).isEmpty();
    assertThat(single.data()).isEqualTo(new HostPort("127.0.0.1", 25521));
    assertThat(single.dataDir()).isEqualTo(Path.of("data").toAbsolutePath());

    String all = Files.readString(SAMPLE).replaceAll("# ([a-z-]+ = )", "$1");
    ServerSettings member = check.server("-c", file(all.replace("127.0.0.1", "10.0.0.1")));
    assertThat(member.seeds()).hasSize(3).startsWith(member.cluster());
    assertThat(member.config().getString("floe.http.listen")).isEqualTo("10.0.0.1:9640");
    assertThat(check.warnings).isEmpty();
  }

  @Test
  void readsByteOrderMarksAndAnyLineEndsInIncludedFilesToo() throws IOException {
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      for (String end : List.of("\r\n", "\r")) {
        String mark = end.equals("\r") ? "" : "\ufeff";
        String more =
            write("more.conf", mark + "#" + end + "floe.node.rack = Zürich" + end, charset);
        String text = "\ufeff# one" + end + "include \"more.conf\"" + end + "floe.node.id = 2";
        String main = write("floe.conf", text, charset);

        assertThat(check.output("--changed", "-c", main))
            .containsExactly(
                "floe.node.id = 2 # " + main + ":3",
                "floe.node.rack = \"Zürich\" # " + more + ":2");
      }
    }
  }

  @Test
  void refusesWhatIsNotText() throws IOException {
    assertThat(mistakesIn(write("a", "\nfloe.node.rack = Zürich", ISO_8859_1)))
        .containsExactly("a:2: this is not UTF-8 text; save the file as UTF-8");
    assertThat(mistakesIn(write("b", "floe.node.id = 2\0", UTF_8)))
        .containsExactly("b:1: this is not UTF-8 text; save the file as UTF-8");
    assertThat(mistakesIn(write("c", "#".repeat(ConfigText.BYTES_MAX + 1), UTF_8)))
        .containsExactly("c: is larger than 1 MiB, the limit for a configuration file");
    assertThat(mistakesIn(dir.resolve("d").toString()))
        .containsExactly("d: there is no such configuration file");
    assertThat(mistakesIn(Files.createDirectory(dir.resolve("e")).toString()))
        .containsExactly("e: is a directory, not a configuration file");
    assertThat(mistakesIn(file("a{".repeat(50_000))))
        .containsExactly("floe.conf: is nested too deeply");
  }

  @Test
  void aRelativePathStartsAtTheFileThatSetsIt() throws IOException {
    write("conf d/node.conf", "data-dir = \"../my data\"", UTF_8);
    ServerSettings settings =
        check.server(
            "-c",
            file(
                """
                floe.node { include required(file("conf d/node.conf")) }
                floe.replication.directory = buffers
                floe.store.dirs = [first, "/mnt/second"]
                """));

    assertThat(settings.dataDir()).isEqualTo(dir.resolve("my data"));
    assertThat(settings.config().getString("floe.replication.directory"))
        .isEqualTo(dir.resolve("buffers").toString());
    assertThat(settings.config().getStringList("floe.store.dirs"))
        .containsExactly(dir.resolve("first").toString(), "/mnt/second");
    assertThat(
            check
                .server("-c", file("floe.store.dirs = \"a, b\""))
                .config()
                .getStringList("floe.store.dirs"))
        .containsExactly(dir.resolve("a").toString(), dir.resolve("b").toString());
  }

  @Test
  void substitutesKeysVariablesAndValuesInForce() throws IOException {
    check.environment.put("ZONE", "west");
    String file =
        file(
            """
            host = "10.0.0.1"
            floe.cluster.listen = ${host}":25520"
            floe.cluster.seeds += ${floe.cluster.listen}
            floe.node.id = 1
            floe.node.rack = ${ZONE}"-"${floe.node.id}
            floe.store.io = ${?UNSET}
            floe.metadata.voters = 5
            floe.metadata.voters = ${?UNSET}
            """);

    assertThat(check.output("--changed", "-c", file, "--node-id", "2"))
        .map(line -> line.replace(file, "F"))
        .containsExactly(
            "floe.cluster.listen = \"10.0.0.1:25520\" # F:2",
            "floe.cluster.seeds = [\"10.0.0.1:25520\"] # F:3",
            "floe.metadata.voters = 5 # F:7",
            "floe.node.id = 2 # --node-id",
            "floe.node.rack = west-2 # F:5");
    assertThat(mistakesIn(file("\nfloe.node.rack = ${UNSET}")))
        .singleElement()
        .asString()
        .startsWith("floe.conf:2: ")
        .contains("${UNSET}");
  }

  @Test
  void explainsCommonMistakesOfSyntax() throws IOException {
    for (String line :
        List.of("listen = 10.0.0.1:25520", "listen: localhost:1", "seeds = [a:1, b:1]")) {
      assertThat(mistakesIn(file("floe.cluster {\n" + line + "\n}")))
          .containsExactly("floe.conf:2: an address needs double quotes, as in \"10.0.0.1:9092\"");
    }
    assertThat(
            mistakesIn(
                file(
                    """
                    floe.node.rack = 'a'
                    floe.node.data-dir = "~/data"
                    floe.store.io = null
                    floe.stoer {}
                    unused = 1
                    floe.metadata.tick = [1]
                    floe.gateway {}
                    floe.replication.directory = "${HOME}/shm"
                    "floe.node.id" = 1
                    """)))
        .map(mistake -> mistake.replaceFirst(";.*", ""))
        .containsExactly(
            "floe.conf:1: floe.node.rack: only plain double quotes (\") enclose a value",
            "floe.conf:2: floe.node.data-dir: ~ is not expanded",
            "floe.conf:8: floe.replication.directory: ${...} is not replaced inside quotes",
            "floe.conf:3: floe.store.io: null is no value",
            "floe.conf:4: floe.stoer: there is no such setting",
            "floe.conf:5: unused: there is no such setting",
            "floe.conf:6: floe.metadata.tick: '[1]' is not a single value",
            "floe.conf:9: \"floe.node.id\": write the key without quotes");
    assertThat(mistakesIn(file("floe { node {\n}")))
        .containsExactly("floe.conf:2: the file ends before a { is closed");
  }

  @Test
  void reportsMissingAndCircularIncludes() throws IOException {
    check.server("-c", file("include \"local.conf\""));
    assertThat(check.warnings)
        .satisfiesExactly(
            first -> assertThat(first).endsWith("local.conf does not exist"),
            second -> assertThat(second).endsWith("floe.conf: the file sets nothing"));

    assertThat(mistakesIn(file("include required(\"local.conf\")")))
        .containsExactly("local.conf: there is no such configuration file");
    write("back.conf", "include \"floe.conf\"", UTF_8);
    assertThat(mistakesIn(file("include \"back\""))).containsExactly("floe.conf: includes itself");
  }

  @Test
  void neverFetchesAnInclude() throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      server.configureBlocking(false);
      String url = "\"http://127.0.0.1:" + server.socket().getLocalPort() + "/floe.conf\"";
      for (String include : List.of("include url(" + url + ")", "include " + url)) {
        assertThat(mistakesIn(file(include)))
            .containsExactly("floe.conf: cannot include a URL; only local files are read");
      }
      assertThat(server.accept()).isNull();
    }
  }
}
