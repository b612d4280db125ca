package io.floe.multijvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A build of release f4bb073f: the one that `FLOE_TEST_RELEASE` names, or one that is made from
/// git's history and kept in `target/`.
final class FirstRelease {
  private static final String COMMIT = "f4bb073f";
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(7);

  private FirstRelease() {}

  /// The release's `floe` script. Skips the test if this checkout lacks the commit.
  static synchronized Path launcher() throws IOException, InterruptedException {
    String built = System.getenv("FLOE_TEST_RELEASE");
    if (built != null) {
      return Path.of(built, "floe").toAbsolutePath();
    }
    Path home = Path.of("target", "release-" + COMMIT).toAbsolutePath();
    Path launcher = home.resolve("floe");
    Path done = home.resolve("built");
    if (!Files.exists(done)) {
      extract(home);
      // The script builds its checkout when it is first run.
      List<String> build = List.of("env", "-u", "FLOE_NO_BUILD", launcher.toString(), "--version");
      Commands.run("", build, BUILD_LIMIT).ok();
      Files.createFile(done);
    }
    return launcher;
  }

  private static void extract(Path home) throws IOException, InterruptedException {
    String archive = Files.createDirectories(home).resolve("sources.tar").toString();
    String checkout = Launcher.home().toString();
    // Through env, so that a missing git is an exit code too.
    Commands.Result git =
        Commands.run("", List.of("env", "git", "-C", checkout, "archive", "-o", archive, COMMIT));
    if (git.exitCode() != 0) {
      System.out.println("SKIPPED: git does not have release " + COMMIT + ": " + git.err().strip());
    }
    assumeTrue(git.exitCode() == 0, "git does not have release " + COMMIT);
    Commands.run("", List.of("tar", "-xf", archive, "-C", home.toString())).ok();
  }
}
