package io.floe.multijvm;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The earlier releases. Each is built from git's history on first use, and kept in `target/`.
enum Release {
  V0_1_0("f4bb073f"),
  V0_2_0("f6c97e7d"),
  V0_3_0("cfd2a9e9"),
  V0_4_0("025a3886");

  private static final Duration BUILD_LIMIT = Duration.ofMinutes(7);

  private final String commit;

  Release(String commit) {
    this.commit = commit;
  }

  /// The release's `floe` script. Skips the test if this checkout lacks the commit.
  synchronized Path launcher() throws IOException, InterruptedException {
    Path home = Files.createDirectories(Path.of("target", "release-" + commit).toAbsolutePath());
    Path launcher = home.resolve("floe");
    Path done = home.resolve("built");
    // The tests run in two JVMs.
    try (FileChannel file = FileChannel.open(home.resolve("lock"), CREATE, WRITE);
        FileLock _ = file.lock()) {
      if (!Files.exists(done)) {
        extract(home);
        leaveOutErrorProne(home.resolve("pom.xml"));
        // The script builds its checkout when it is first run.
        List<String> build =
            List.of("env", "-u", "FLOE_NO_BUILD", launcher.toString(), "--version");
        Commands.run("", build, BUILD_LIMIT).ok();
        Files.createFile(done);
      }
    }
    return launcher;
  }

  private void extract(Path home) throws IOException, InterruptedException {
    String archive = home.resolve("sources.tar").toString();
    String checkout = Launcher.home().toString();
    // Through env, so that a missing git is an exit code too.
    Commands.Result git =
        Commands.run("", List.of("env", "git", "-C", checkout, "archive", "-o", archive, commit));
    if (git.exitCode() != 0) {
      System.out.println("SKIPPED: git does not have release " + commit + ": " + git.err().strip());
    }
    assumeTrue(git.exitCode() == 0, "git does not have release " + commit);
    Commands.run("", List.of("tar", "-xf", archive, "-C", home.toString())).ok();
  }

  /// Releases up to 0.2.0 run Error Prone in forked compilers, which takes minutes and changes no
  /// class.
  private static void leaveOutErrorProne(Path pom) throws IOException {
    Files.writeString(
        pom, Files.readString(pom).replaceAll("(?m)^.*(-Xep:|<fork>|<arg>-J|<path>).*\\n", ""));
  }
}
