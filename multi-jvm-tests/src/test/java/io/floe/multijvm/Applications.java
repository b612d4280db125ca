package io.floe.multijvm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.cli.process.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;

/// Applications whose jars stay off this module's class path. Each has a POM of its own, which
/// `./floe test --full` resolves.
final class Applications {
  private Applications() {}

  static Path sources(String name) {
    return Launcher.home().resolve("multi-jvm-tests/src/test/applications").resolve(name);
  }

  /// The directory of an application's jars. Skips the calling test if they are not resolved.
  static Path jars(String name) {
    Path jars = Launcher.home().resolve("target/applications").resolve(name);
    // The POM is copied last.
    boolean isResolved = Files.exists(jars.resolve("pom.xml"));
    if (!isResolved) {
      System.out.println("SKIPPED " + name + ": ./floe test --full resolves it");
    }
    assumeTrue(isResolved, name + " is not resolved");
    return jars;
  }
}
