package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.UnixSystem;
import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The output of `./floe dist`, unpacked read-only in a path with spaces and linked from elsewhere.
/// Its commands run as an ordinary user, without a home and with neither Java nor Maven on the
/// `PATH`.
final class InstalledArchive implements AutoCloseable {
  /// The user of the image. A test that does not run as root stays who it is.
  static final int USER = 10001;

  static final boolean IS_ROOT = new UnixSystem().getUid() == 0;
  static final Duration LIMIT = Duration.ofMinutes(4);

  /// The build needs three minutes of a slow core, while another class of its shard runs.
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(10);

  private final Path directory;
  private final Path file;
  private final Path root;
  private final Path bin;

  InstalledArchive(Path directory) throws IOException, InterruptedException {
    this.directory = directory.toRealPath();
    allow(directory, "rwxr-xr-x");
    Path out = this.directory.resolve("the output");
    List<String> build = List.of(Launcher.find().toString(), "dist", "--out", out.toString());
    file = Path.of(Commands.run("", build, BUILD_LIMIT).ok().out().strip());
    Path parent = Files.createDirectory(this.directory.resolve("my programs"));
    run("tar", "-xzf", file.toString(), "-C", parent.toString());
    try (var folders = Files.list(parent)) {
      List<Path> all = folders.toList();
      assertThat(all).as("the top folders").hasSize(1);
      root = all.getFirst();
    }
    run("chmod", "-R", "a-w", root.toString());
    bin = allow(Files.createDirectory(this.directory.resolve("bin")), "rwxr-xr-x");
    allow(parent, "rwxr-xr-x");
    Files.createSymbolicLink(bin.resolve("floe"), bin.relativize(root.resolve("bin/floe")));
    for (String program : List.of("bash", "env", "locale", "readlink")) {
      Path found = Path.of(run("bash", "-c", "type -P " + program).strip());
      Files.createSymbolicLink(bin.resolve(program), found);
    }
  }

  /// The `.tar.gz`.
  Path file() {
    return file;
  }

  /// The top folder.
  Path root() {
    return root;
  }

  /// A new directory that the user can write.
  Path writableDirectory() throws IOException {
    return allow(Files.createTempDirectory(directory, "work "), "rwxrwxrwx");
  }

  /// The command line that runs `words` as the user, in `workingDirectory`. Leading `NAME=VALUE`
  /// words are its environment.
  List<String> asUser(Path workingDirectory, List<String> words) {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
    }
    command.addAll(List.of("env", "-i", "--chdir=" + workingDirectory));
    command.addAll(List.of("PATH=" + bin, "HOME=/nonexistent"));
    command.addAll(words);
    return command;
  }

  /// Runs `words` as the user, in a directory that the user cannot write.
  Commands.Result runAsUser(String... words) throws InterruptedException {
    return Commands.run("", asUser(Path.of("/"), List.of(words)), LIMIT);
  }

  /// A script that runs `command`, whatever its own arguments: a launcher for [Nodes].
  Path script(List<String> command) throws IOException {
    String line =
        command.stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    Path script = Files.createTempFile(directory, "node", ".sh");
    return allow(Files.writeString(script, "#!/bin/sh\nexec " + line + "\n"), "rwx------");
  }

  private static Path allow(Path path, String permissions) throws IOException {
    return Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }

  private static String run(String... command) throws InterruptedException {
    return Commands.run("", List.of(command), LIMIT).ok().out();
  }

  /// Makes the files deletable again.
  @Override
  public void close() throws IOException {
    try (var paths = Files.walk(root)) {
      for (Path folder : paths.filter(Files::isDirectory).toList()) {
        allow(folder, "rwx------");
      }
    }
  }
}
