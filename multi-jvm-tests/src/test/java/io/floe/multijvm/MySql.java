package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.floe.actors.node.FreePorts;
import io.floe.cli.process.Launcher;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// A MySQL server on loopback, with a binary log, the user `floe` and the database `public`. That
/// name gives its topics the names that PostgreSQL's have.
final class MySql implements SourceDatabase, AutoCloseable {
  private final int port = FreePorts.next();
  private final String password = UUID.randomUUID().toString();
  private final Process server;

  /// Returns when the server accepts connections. Skips the calling test without MySQL.
  MySql(Path directory) throws Exception {
    Path program = program().orElseGet(MySql::skip);
    Path home = Files.createDirectory(directory.resolve("mysql"));
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwx------"));
    String setup =
        """
        CREATE DATABASE public CHARACTER SET utf8mb4;
        CREATE USER floe@'127.0.0.1' IDENTIFIED BY '%s';
        GRANT ALL ON *.* TO floe@'127.0.0.1';
        """
            .formatted(password);
    Path setupFile = Files.writeString(home.resolve("setup.sql"), setup);
    Commands.run("", command(program, home, "--initialize", "--init-file=" + setupFile)).ok();
    Path log = home.resolve("server.log");
    server =
        new ProcessBuilder(
                command(
                    program,
                    home,
                    "--bind-address=127.0.0.1",
                    "--port=" + port,
                    "--socket=mysql.sock",
                    "--mysqlx=OFF",
                    "--skip-name-resolve",
                    "--character-set-server=utf8mb4",
                    "--collation-server=utf8mb4_0900_ai_ci",
                    "--default-time-zone=+00:00",
                    "--sync-binlog=0",
                    "--innodb-flush-log-at-trx-commit=0"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    // A test that times out is abandoned before it closes its resources.
    Runtime.getRuntime().addShutdownHook(new Thread(server::destroyForcibly));
    eventually(
        () -> {
          if (!server.isAlive()) {
            throw new IllegalStateException("mysqld has ended:\n" + Files.readString(log));
          }
          assertThat(Files.readString(log)).contains("ready for connections");
        });
  }

  /// The server that `./floe test --full` installs, or else the system's.
  private static Optional<Path> program() {
    return Stream.concat(
            Stream.of(Launcher.home().resolve("target/mysql/bin")),
            Stream.of(System.getenv("PATH").split(File.pathSeparator, -1)).map(Path::of))
        .map(bin -> bin.resolve("mysqld"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static Path skip() {
    System.out.println("SKIPPED MySQL: put mysqld on the PATH, or micromamba to have it installed");
    return abort("mysql is not installed");
  }

  private static List<String> command(Path program, Path home, String... options) {
    List<String> command = new ArrayList<>(List.of(program.toString(), "--no-defaults"));
    command.add("--datadir=" + home.resolve("data"));
    // The server runs as root only if it is told to.
    command.add("--user=" + System.getProperty("user.name"));
    command.addAll(List.of(options));
    return command;
  }

  /// Unlike the default SQL mode, this one allows zero dates.
  @Override
  public String url() {
    return "jdbc:mysql://127.0.0.1:%d/public?user=floe&password=%s".formatted(port, password)
        + "&sessionVariables=sql_mode='STRICT_ALL_TABLES'";
  }

  @Override
  public Map<String, String> connectorSettings(String bootstrap) {
    return Map.of(
        "connector.class", "io.debezium.connector.mysql.MySqlConnector",
        "database.hostname", "127.0.0.1",
        "database.port", Integer.toString(port),
        "database.user", "floe",
        "database.password", password,
        "database.server.id", "2",
        "schema.history.internal.kafka.bootstrap.servers", bootstrap,
        "schema.history.internal.kafka.topic", "schema-history");
  }

  @Override
  public void close() {
    server.destroyForcibly().onExit().join();
  }
}
