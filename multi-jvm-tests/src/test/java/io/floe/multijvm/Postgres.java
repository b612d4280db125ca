package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.security.auth.module.UnixSystem;
import io.floe.actors.node.FreePorts;
import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// A PostgreSQL server on loopback, with logical replication and the user `postgres`. PostgreSQL
/// refuses to run as root, so root runs it as `nobody`.
final class Postgres implements SourceDatabase, AutoCloseable {
  /// Where `./floe test --full` unpacks the packages, unless the system has them.
  private static final Path UNPACKED = Launcher.home().resolve("target/postgresql");

  private static final boolean IS_ROOT = new UnixSystem().getUid() == 0;
  private static final int NOBODY = 65_534;

  private final int port = FreePorts.next();
  private final String password = UUID.randomUUID().toString();
  private final Path home;
  private final Path root;
  private final Path programs;
  private final Thread stopAtExit = new Thread(this::stop);

  /// Returns when the server accepts connections. Skips the calling test without PostgreSQL.
  ///
  /// @param directory the test's own, directly below a directory that everyone may enter
  Postgres(Path directory) throws IOException, InterruptedException {
    this(directory, "-c wal_level=logical -c fsync=off");
  }

  /// With other settings than those for change data capture.
  Postgres(Path directory, String options) throws IOException, InterruptedException {
    home = Files.createDirectory(directory.resolve("postgresql"));
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx------"));
    root = installation();
    programs = programs(root).orElseThrow();
    if (IS_ROOT) {
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
      Files.setAttribute(home, "unix:uid", NOBODY);
    }
    Path passwordFile = Files.writeString(home.resolve("password"), password);
    run(
            "initdb",
            "--username=postgres",
            "--auth=scram-sha-256",
            "--pwfile=" + passwordFile,
            "--no-locale",
            "--encoding=UTF8",
            "--no-sync")
        .ok();
    // A test that times out is abandoned before it closes its resources.
    Runtime.getRuntime().addShutdownHook(stopAtExit);
    String settings =
        "-c listen_addresses=127.0.0.1 -c port=%d -c unix_socket_directories=".formatted(port)
            + " -c jit=off "
            + options;
    Path log = home.resolve("server.log");
    int exitCode = run("pg_ctl", "start", "--log=" + log, "-o", settings).exitCode();
    assertThat(exitCode).as(Files.readString(log)).isZero();
  }

  private Path installation() throws IOException, InterruptedException {
    if (programs(UNPACKED).isEmpty()) {
      if (programs(Path.of("/")).isPresent()) {
        return Path.of("/");
      }
      System.out.println("SKIPPED Debezium: install postgresql");
      return abort("postgresql is not installed");
    }
    if (!IS_ROOT) {
      return UNPACKED;
    }
    // The checkout may lie where only root can read it.
    Path copy = home.resolve("unpacked");
    Commands.run("", List.of("cp", "-a", UNPACKED.toString(), copy.toString())).ok();
    return copy;
  }

  /// The server's programs in Debian's layout.
  private static Optional<Path> programs(Path root) throws IOException {
    Path versions = root.resolve("usr/lib/postgresql");
    try (Stream<Path> all = Files.isDirectory(versions) ? Files.list(versions) : Stream.empty()) {
      return all.map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .max(Path::compareTo);
    }
  }

  private Commands.Result run(String program, String... arguments) throws InterruptedException {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(
          List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
    }
    command.addAll(List.of("env", "-C", home.toString(), "PGDATA=" + home.resolve("data")));
    command.add("LD_LIBRARY_PATH=" + root.resolve("libraries"));
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    return Commands.run("", command);
  }

  @Override
  public String url() {
    return "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres&password=%s"
        .formatted(port, password);
  }

  @Override
  public Map<String, String> connectorSettings(String bootstrap) {
    return Map.of(
        "connector.class", "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname", "127.0.0.1",
        "database.port", Integer.toString(port),
        "database.user", "postgres",
        "database.password", password,
        "database.dbname", "postgres",
        "plugin.name", "pgoutput");
  }

  private void stop() {
    try {
      var _ = run("pg_ctl", "stop", "--mode=immediate");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stop();
    Runtime.getRuntime().removeShutdownHook(stopAtExit);
  }
}
