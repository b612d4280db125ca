package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.ReadyLine;
import io.floe.storage.io.uring.UringIo;
import io.floe.storage.io.uring.UringUnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The archive as its users get it, and what the image adds to it. They share one `./floe dist`.
@Tag("full")
@EnabledOnOs(OS.LINUX)
final class ArchiveMultiJvmTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String NOTHING_LOST = " 0 lost, 0 duplicated, 0 out of order\n";
  private static final String FREE_PORTS =
      "--kafka 127.0.0.1:0 --native 127.0.0.1:0 --cluster 127.0.0.1:0 --data 127.0.0.1:0";

  /// The library code that needs these modules is never loaded: bean mapping in Config and Jackson,
  /// the code generators of Agrona and Aeron, Guava's annotations, and drawing in JTS.
  private static final List<String> UNUSED_MODULES = List.of("java.compiler", "java.desktop");

  @TempDir private static Path directory;
  private static InstalledArchive archive;
  private static Path root;

  @RegisterExtension final Nodes nodes = new Nodes();

  @BeforeAll
  static void install() throws Exception {
    archive = new InstalledArchive(directory);
    root = archive.root();
  }

  @AfterAll
  static void uninstall() throws IOException {
    archive.close();
  }

  @Test
  void isNamedAfterItsVersionAndMatchesItsChecksum() throws Exception {
    List<String> version = archive.runAsUser("floe", "--version").ok().lines();
    String folder = version.getFirst().replace(' ', '-');
    String name = folder + "-linux-" + Commands.shell("uname -m").out().strip() + ".tar.gz";

    assertThat(root).hasFileName(folder);
    assertThat(archive.file()).hasFileName(name);
    assertThat(archive.file().resolveSibling(name + ".sha256"))
        .hasContent(sha256(archive.file()) + "  " + name);
    assertThat(
            Commands.run("", List.of("tar", "--utc", "-tvzf", archive.file().toString())).lines())
        .as("nothing depends on who built it, or when")
        .isNotEmpty()
        .allMatch(line -> line.matches(".rw.r-.r-. 0/0 +\\d+ 2026-01-01 00:00 .*"));
  }

  @Test
  void holdsTheAlertRulesWithTheirRunbookAndTheDashboard() {
    for (String name : List.of("prometheus.yml", "alerts.yml", "dashboard.json")) {
      assertThat(root.resolve("config/monitoring").resolve(name)).isNotEmptyFile();
    }
    assertThat(root.resolve("docs/operating/alerts.md")).isNotEmptyFile();
  }

  @Test
  void runsTheDemo() throws Exception {
    Commands.Result demo = archive.runAsUser("floe", "demo", "--seconds", "2").ok();

    assertThat(demo.out()).endsWith(NOTHING_LOST);
    assertThat(demo.err()).contains(root + "/docs/operating/deploy.md").doesNotContain("./floe");
    assertThat(root.resolve("docs/operating/deploy.md")).exists();
  }

  @Test
  void startsFromTheSampleConfigurationAndSaysThatLiburingIsMissing() throws Exception {
    Path work = archive.writableDirectory();
    // The dynamic linker gives up at this file and does not look for the system's.
    Files.createFile(work.resolve("liburing.so.2"));
    List<String> start = new ArrayList<>(List.of("LD_LIBRARY_PATH=" + work, "floe", "start"));
    start.addAll(List.of("--config", root.resolve("config/floe.conf").toString()));
    start.addAll(words(FREE_PORTS));

    NodeProcess node = launch(archive.asUser(work, start));
    ReadyLine ready = node.awaitReady(Nodes.READY_LIMIT);

    assertThat(ready.dataDir()).isEqualTo(work.resolve("data").toString());
    assertThat(ready.io()).isEqualTo("file_channel");
    assertThat(node.log()).content().contains("falling back to file channels", "liburing2");
    for (String path : List.of("/readyz", "/metrics", "/vendor/uplot/uPlot.esm.js")) {
      assertThat(HttpProbe.get(ready.http() + path).status()).as(path).isEqualTo(200);
    }
    String jcmd = root.resolve("runtime/bin/jcmd").toString();
    assertThat(archive.runAsUser(jcmd, Long.toString(node.pid()), "VM.info").ok().out())
        .as("it runs on its own runtime, whose class data survives unpacking")
        .contains(root + "/runtime/lib/server/libjvm.so", "sharing");
    assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
  }

  /// The runtime has only some of the JDK's modules, and the image's health check speaks no TLS.
  @Test
  void securesANodeThatPassesTheImagesHealthCheck() throws Exception {
    Path work = archive.writableDirectory();
    NodeProcess node =
        launch(archive.asUser(work, words("floe start --secure --http 127.0.0.1:0 " + FREE_PORTS)));
    String http = String.valueOf(node.awaitReady(Nodes.READY_LIMIT).http());
    HttpProbe.await(http + "/readyz", 200);

    String profile = "FLOE_PROFILE=" + work.resolve("data/security/admin.properties");
    assertThat(archive.runAsUser(profile, "floe", "user", "list").ok().out()).contains("admin");
    assertThat(archive.runAsUser(profile, "floe", "doctor", "--http", http).ok().out())
        .isNotEmpty();
    List<String> health = new ArrayList<>(array("HEALTHCHECK"));
    health.addFirst("FLOE_HEALTH_PORT=" + http.replaceFirst(".*:", ""));
    assertThat(archive.runAsUser(health.toArray(String[]::new)).ok().out()).contains("ready");
    assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
  }

  /// Parquet's libraries refer to modules that the runtime lacks.
  @Test
  void writesAndReadsATable() throws Exception {
    Path work = archive.writableDirectory();
    String lake = " --set floe.tables.url=" + archive.writableDirectory().toUri();
    NodeProcess node = launch(archive.asUser(work, words("floe start " + FREE_PORTS + lake)));
    String session =
        """
        set -e
        floe topic create t -c floe.table=append "$1"
        echo '{"a": 1}' | floe produce t "$1"
        floe table flush t "$1"
        floe table verify t "$1"
        floe table status t --json "$1"
        """;
    String bootstrap = "--bootstrap=" + node.awaitReady(Nodes.READY_LIMIT).kafka();

    assertThat(archive.runAsUser("bash", "-c", session, "bash", bootstrap).ok().out())
        .contains("\"rows\":1,", "\"errorRows\":0,");
    assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
  }

  @Test
  void offersNoCommandThatNeedsACheckout() throws Exception {
    String help = archive.runAsUser("floe", "--help").ok().out();

    assertThat(help).contains("\n  demo ");
    for (String command : List.of("bench", "dev", "dist", "test")) {
      Commands.Result result = archive.runAsUser("floe", command, "--help");

      assertThat(help).doesNotContain("\n  " + command + " ");
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err()).startsWith("floe: '" + command + "' needs a source checkout");
    }
  }

  @Test
  void keepsTheLauncherVariables() throws Exception {
    String jdk = System.getProperty("java.home");
    String show = "FLOE_JAVA_OPTS=-Xmx64m -XshowSettings:properties";

    assertThat(archive.runAsUser(show, "JAVA_HOME=" + jdk, "FLOE_CLASSPATH=x.jar", "floe").err())
        .contains("java.home = " + root + "/runtime\n", " x.jar\n");
    assertThat(archive.runAsUser("FLOE_JAVA_HOME=/nowhere", "floe").err())
        .startsWith("floe: FLOE_JAVA_HOME=/nowhere is not a JDK");
  }

  /// With `-XX:AOTMode=on`, the JVM fails unless it can use its cache.
  @Test
  void itsStartupCachesFitWhereverItIsUnpacked() throws Exception {
    String options = "FLOE_JAVA_OPTS=-XX:AOTMode=on -XX:+PrintCommandLineFlags";

    assertThat(archive.runAsUser(options, "floe", "start", "--help").ok().out())
        .contains("-XX:AOTCache=" + root + "/lib/floe.aot");
    assertThat(archive.runAsUser(options, "floe", "topic", "--help").ok().err())
        .contains("-XX:AOTCache=" + root + "/lib/client.aot");
  }

  @Test
  void startsWithJvmOptionsThatRuleOutItsStartupCache() throws Exception {
    for (String option : List.of("-Xshare:off", "-XX:+UseZGC", "-XX:-UseCompressedOops")) {
      assertThat(
              archive.runAsUser("FLOE_JAVA_OPTS=" + option, "floe", "start", "--help").ok().out())
          .as(option)
          .startsWith("Usage: floe start");
    }
  }

  @Test
  void completesCommandsAndOptions() throws Exception {
    assertThat(complete("floe d")).containsExactlyInAnyOrder("debug", "demo", "doctor");
    assertThat(complete("floe topic create --part")).containsExactly("--partitions");
    assertThat(complete("floe start --conf")).containsExactly("--config");
    assertThat(complete("floe s"))
        .containsExactlyInAnyOrder("schedule", "schema", "security", "segment", "start");
    assertThat(complete("floe user create --pass")).containsExactly("--password-stdin");
    assertThat(complete("floe acl allow --operation wr")).containsExactly("write");
  }

  private static List<String> complete(String line) throws InterruptedException {
    String script =
        """
        source "$1"
        read -r _ _ _ _ function _ < <(complete -p floe)
        COMP_LINE=$2 COMP_POINT=${#2} COMP_WORDS=($2)
        COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        $function
        printf '%s\\n' "${COMPREPLY[@]% }"
        """;
    String file = root.resolve("share/completion/floe.bash").toString();
    return archive.runAsUser("bash", "-c", script, "bash", file, line).ok().lines();
  }

  @Test
  void listsExactlyItsJarsInTheSbomAndHasTheirLicences() throws Exception {
    Map<String, String> shipped = new TreeMap<>();
    for (Path jar : jars()) {
      shipped.put(root.relativize(jar).toString(), sha256(jar));
    }
    Map<String, String> listed = new TreeMap<>();
    for (JsonNode component :
        JSON.readTree(root.resolve("sbom.cdx.json").toFile()).get("components")) {
      if (component.has("hashes")) {
        listed.put(
            component.at("/evidence/occurrences/0/location").asText(),
            component.at("/hashes/0/content").asText());
        if (!component.get("group").asText().equals("io.floe")) {
          assertThat(root.resolve("licenses/" + component.get("name").asText() + "/TERMS"))
              .content()
              .contains(component.get("purl").asText());
        }
      }
    }

    assertThat(listed).isEqualTo(shipped);
    assertThat(Files.readString(root.resolve("lib/classpath")).strip().split(":", -1))
        .containsExactlyInAnyOrderElementsOf(shipped.keySet());
    assertThat(root.resolve("licenses/kafka-clients/NOTICE")).isNotEmptyFile();
    assertThat(root.resolve("runtime/legal/java.base/LICENSE")).isNotEmptyFile();
    assertThat(root.resolve("LICENSE")).hasSameTextualContentAs(Launcher.home().resolve("LICENSE"));
  }

  @Test
  void hasEveryJdkModuleThatItsJarsUse() throws Exception {
    List<String> jdeps = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/jdeps"));
    jdeps.addAll(words("-J-XX:TieredStopAtLevel=1 --multi-release 25 --ignore-missing-deps -s"));
    jars().forEach(jar -> jdeps.add(jar.toString()));
    List<String> used =
        Commands.run("", jdeps, InstalledArchive.LIMIT).ok().lines().stream()
            .map(line -> line.replaceFirst(".* -> ", ""))
            .filter(module -> module.matches("(java|jdk)\\..*") && !UNUSED_MODULES.contains(module))
            .distinct()
            .toList();

    assertThat(used).contains("java.base");
    assertThat(archive.runAsUser(root + "/runtime/bin/java", "--list-modules").ok().lines())
        .map(module -> module.replaceFirst("@.*", ""))
        .containsAll(used);
  }

  @Test
  void hasAUnitThatSystemdAccepts() throws Exception {
    skipUnless(Commands.shell("command -v systemd-analyze").exitCode() == 0, "no systemd-analyze");
    // It checks that the program exists, and takes no quotes around a path with spaces.
    Path link = Files.createSymbolicLink(directory.resolve("opt-floe"), root);
    String text = Files.readString(root.resolve("share/systemd/floe.service"));
    Path unit = directory.resolve("floe.service");
    Files.writeString(unit, text.replace("/opt/floe", link.toString()));

    Commands.Result result =
        Commands.run("", List.of("systemd-analyze", "verify", unit.toString()));

    assertThat(result.ok().err()).doesNotContain("floe.service");
  }

  @Test
  void theSeccompProfileRefusesWhatItDoesNotList() throws Exception {
    skipUnless(SeccompLauncher.isAvailable(), "no libseccomp");

    List<String> errors = Commands.run("", SeccompLauncher.confining(List.of())).ok().lines();

    // EINVAL and EAFNOSUPPORT come from the kernel, EPERM and ENOSYS from the filter.
    skipUnless(
        errors.getFirst().equals("before: unshare=0 clone=22 clone3=22 socket=97"),
        "another filter is in force: " + errors);
    assertThat(errors.getLast()).isEqualTo("after: unshare=1 clone=1 clone3=38 socket=1");
  }

  /// The change of user happens under the filter too, as it does in runc.
  @Test
  void runsTheDemoOnIoUringUnderTheSeccompProfile() throws Exception {
    skipUnless(SeccompLauncher.isAvailable(), "no libseccomp");
    skipUnlessIoUringWorks();
    List<String> demo = words("FLOE_SET_STORE_IO=io_uring floe demo --seconds 2");

    Commands.Result result =
        Commands.run(
            "",
            SeccompLauncher.confining(archive.asUser(Path.of("/"), demo)),
            InstalledArchive.LIMIT);

    assertThat(result.ok().out()).endsWith(NOTHING_LOST);
    assertThat(result.err()).contains("writes with io_uring");
  }

  /// Runs what the Dockerfile says on its fixed ports, in a network namespace of its own.
  @Test
  void theImagesCommandServesClientsOnIoUringUnderTheSeccompProfile() throws Exception {
    skipUnless(SeccompLauncher.isAvailable(), "no libseccomp");
    skipUnlessIoUringWorks();
    skipUnless(
        InstalledArchive.IS_ROOT && Commands.shell("unshare -n ip link set lo up").exitCode() == 0,
        "it needs root, ip and network namespaces");
    assertThat(instructions("USER"))
        .containsExactly(InstalledArchive.USER + ":" + InstalledArchive.USER);
    Path volume = archive.writableDirectory();
    List<String> environment = new ArrayList<>(instructions("ENV"));
    environment.removeIf(variable -> variable.startsWith("PATH="));
    environment.replaceAll(variable -> variable.replace("/var/lib/floe", volume.toString()));
    List<String> start = new ArrayList<>(environment);
    start.addAll(array("ENTRYPOINT"));
    start.addAll(array("CMD"));
    start.addAll(
        words("--set floe.store.io=io_uring --set floe.gateway.advertised-host=127.0.0.1"));
    List<String> command = new ArrayList<>(words("unshare -n sh -c"));
    command.addAll(List.of("ip link set lo up && exec \"$@\"", "sh"));
    command.addAll(SeccompLauncher.confining(archive.asUser(Path.of("/"), start)));

    NodeProcess node = launch(command);
    ReadyLine ready = node.awaitReady(Nodes.READY_LIMIT);

    assertThat(ready.io()).isEqualTo("io_uring");
    assertThat(ready.dataDir()).isEqualTo(volume.toString());
    assertThat(Path.of("/proc/" + node.pid() + "/status")).content().contains("Seccomp:\t2");
    List<String> health =
        Stream.concat(environment.stream(), array("HEALTHCHECK").stream()).toList();
    assertThat(ready.http()).isEqualTo("0.0.0.0:9640");
    assertThat(exec(node, health).ok().out()).isEqualTo("{\"status\":\"ready\"}");
    List<String> wrongPort = new ArrayList<>(health);
    wrongPort.add(environment.size(), "FLOE_HEALTH_PORT=9");
    assertThat(exec(node, wrongPort).exitCode()).isNotZero();
    String session =
        "floe topic create t >&2 && echo hello | floe produce t --compression zstd >&2"
            + " && floe consume t --until-end";
    assertThat(exec(node, List.of("bash", "-c", session)).ok().out()).isEqualTo("hello\n");
    assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
  }

  /// Like `docker exec`: in the node's network, as its user and under the profile.
  private static Commands.Result exec(NodeProcess node, List<String> words) throws Exception {
    List<String> command = new ArrayList<>(words("nsenter --net --target " + node.pid()));
    command.addAll(SeccompLauncher.confining(archive.asUser(Path.of("/"), words)));
    return Commands.run("", command, InstalledArchive.LIMIT);
  }

  private static List<String> instructions(String keyword) throws IOException {
    return Files.readString(Launcher.home().resolve("docker/Dockerfile"))
        .replace("\\\n", "")
        .lines()
        .filter(line -> line.startsWith(keyword + " "))
        .map(line -> line.substring(keyword.length() + 1))
        .toList();
  }

  /// The JSON array that ends an instruction.
  private static List<String> array(String keyword) throws IOException {
    String text = instructions(keyword).getLast();
    return List.of(JSON.readValue(text.substring(text.indexOf('[')), String[].class));
  }

  private NodeProcess launch(List<String> command) throws IOException {
    return nodes.launchThrough(archive.script(command), directory);
  }

  private static List<Path> jars() throws IOException {
    try (Stream<Path> files = Files.list(root.resolve("lib"))) {
      return files.filter(file -> file.toString().endsWith(".jar")).toList();
    }
  }

  private static String sha256(Path file) throws Exception {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
  }

  private static List<String> words(String line) {
    return List.of(line.split(" ", -1));
  }

  private static void skipUnlessIoUringWorks() {
    try {
      UringIo.create(1).close();
    } catch (UringUnavailableException e) {
      skipUnless(false, String.valueOf(e.getMessage()));
    }
  }

  private static void skipUnless(boolean condition, String reason) {
    if (!condition) {
      System.out.println("SKIPPED a test of ArchiveMultiJvmTest: " + reason);
      abort(reason);
    }
  }
}
