package io.floe.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The JVM options with which a test starts `floe` in a child JVM.
///
/// If the test jobs have packaged the program, the child uses its startup cache, which saves at
/// least half of the CPU time of a start. The JVM ignores a cache that is missing or out of date.
public final class PackagedProgram {
  private static final String OWN_CLASS_PATH = System.getProperty("java.class.path");

  private PackagedProgram() {}

  /// The startup cache for a node, and a class path that also has the test's classes.
  public static List<String> nodeOptions() throws IOException {
    return options("floe.aot", ":" + OWN_CLASS_PATH);
  }

  /// The startup cache and the class path for any other command.
  public static List<String> clientOptions() throws IOException {
    return options("client.aot", "");
  }

  private static List<String> options(String cache, String moreClassPath) throws IOException {
    if (!Boolean.getBoolean("floe.test.packaged")) {
      return List.of("-cp", OWN_CLASS_PATH);
    }
    Path built = Path.of(System.getProperty("floe.root"), "cli", "target");
    String libraries =
        Files.readString(built.resolve("floe/classpath"))
            .strip()
            .replace("lib/", built + "/floe/lib/");
    // The JVM uses the cache only if the packaged jars come first.
    return List.of(
        "-XX:AOTCache=" + built.resolve("floe").resolve(cache),
        "-Xlog:aot*=off",
        "-Xlog:cds*=off",
        "-cp",
        built.resolve("floe-cli.jar") + ":" + libraries + moreClassPath);
  }
}
