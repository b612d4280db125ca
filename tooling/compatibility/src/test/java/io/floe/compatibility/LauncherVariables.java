package io.floe.compatibility;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The environment variables of the `floe` script and their effects, one fact a line.
///
/// A copy of the script runs with a JDK that prints its arguments and a Maven that fails.
final class LauncherVariables {
  private static final Pattern VARIABLE = Pattern.compile("(?<=\\$\\{)FLOE_[A-Z_]+");

  private final Path root;
  private final SortedSet<String> facts = new TreeSet<>();

  private LauncherVariables(Path root) {
    this.root = root;
  }

  static SortedSet<String> observe(Path directory) throws Exception {
    LauncherVariables launcher = new LauncherVariables(directory.toRealPath());
    launcher.makeCheckout();
    launcher.observeEffects();
    return launcher.facts;
  }

  private void makeCheckout() throws IOException {
    copyScript(Release.CHECKOUT.resolve("floe"));
    if (Files.isDirectory(Release.CHECKOUT.resolve("scripts"))) {
      try (Stream<Path> files = Files.walk(Release.CHECKOUT.resolve("scripts"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          copyScript(file);
        }
      }
    }
    write("jdk/release", "JAVA_VERSION=\"" + Runtime.version().feature() + "\"\n");
    write("jdk/bin/java", "#!/bin/sh\necho \"java of the test: home=$FLOE_HOME $*\"\n");
    write("jdk/bin/javac", "");
    write("bin/mvn", "#!/bin/sh\nexit 1\n");
    write("cli/target/floe/classpath", "lib/a.jar\n");
    write("cli/target/floe/client.aot", "");
    Files.setLastModifiedTime(write("cli/target/floe-cli.jar", ""), FileTime.fromMillis(0));
  }

  private void copyScript(Path script) throws IOException {
    String text = Files.readString(script);
    write(Release.CHECKOUT.relativize(script).toString(), text);
    VARIABLE.matcher(text).results().forEach(name -> facts.add(name.group() + " is read"));
  }

  private Path write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private void observeEffects() throws Exception {
    String plain = run(Map.of());
    String home = "home=" + root + " ";
    facts.add("FLOE_JAVA_HOME chooses the JDK: " + plain.contains("java of the test"));
    facts.add("FLOE_HOME is exported: " + plain.contains(home));
    String building = run(Map.of("FLOE_NO_BUILD", "0"));
    facts.add(
        "FLOE_NO_BUILD=1 skips the build: " + (plain.contains(home) && !building.contains(home)));
    String options = run(Map.of("FLOE_JAVA_OPTS", "-Xmx1g -Da=b"));
    facts.add("FLOE_JAVA_OPTS reaches the JVM: " + options.contains(" -Xmx1g -Da=b "));
    String uncached = run(Map.of("FLOE_NO_AOT", "1"));
    facts.add(
        "FLOE_NO_AOT=1 turns the startup cache off: "
            + (plain.contains("AOTCache=") && !uncached.contains("AOTCache=")));
  }

  private String run(Map<String, String> variables) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("bash", root.resolve("floe").toString(), "topic", "list")
            .redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("FLOE_"));
    environment.put("PATH", root.resolve("bin") + ":" + environment.get("PATH"));
    environment.put("FLOE_JAVA_HOME", root.resolve("jdk").toString());
    environment.put("FLOE_NO_BUILD", "1");
    environment.put("FLOE_NO_INSTALL", "1");
    environment.putAll(variables);
    Process process = builder.start();
    try {
      Await.result(process.onExit());
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      process.destroyForcibly();
    }
  }
}
