package io.floe.compatibility;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The image's user, ports and volume, and the paths in the archive and from `floe security init`,
/// one fact a line.
final class Packaging {
  private static final List<String> IMAGE_INSTRUCTIONS =
      List.of("USER", "EXPOSE", "VOLUME", "ENTRYPOINT");

  /// Libraries, pages and the parts of the Java runtime come and go.
  private static final Pattern CONTENTS = Pattern.compile("(lib|libexec|docs|licenses|runtime)/.+");

  private Packaging() {}

  static SortedSet<String> observe(Path directory) throws Exception {
    SortedSet<String> facts = new TreeSet<>();
    for (String line : Files.readAllLines(Release.CHECKOUT.resolve("docker/Dockerfile"))) {
      List<String> words = List.of(line.split(" ", -1));
      if (IMAGE_INSTRUCTIONS.contains(words.getFirst())) {
        words.stream().skip(1).forEach(word -> facts.add("image " + words.getFirst() + " " + word));
      }
    }
    noteSecurityFiles(directory.resolve("nodes"), "--nodes", "floe-1,floe-2", facts);
    noteSecurityFiles(
        directory.resolve("pods"), "--kubernetes", "floe.logs.svc.cluster.local", facts);
    String launcher = Release.CHECKOUT.resolve("floe").toString();
    // The startup caches lie in lib/, which is not compared.
    String archive =
        run("env", "FLOE_NO_AOT=1", launcher, "dist", "--out", directory.toString()).getLast();
    run("tar", "--list", "--file", archive).stream()
        .map(path -> path.substring(path.indexOf('/') + 1))
        .filter(path -> !path.isEmpty() && !CONTENTS.matcher(path).matches())
        .forEach(path -> facts.add("archive " + path));
    return facts;
  }

  private static void noteSecurityFiles(
      Path out, String option, String hosts, SortedSet<String> facts) throws Exception {
    FloeProcess.run(List.of("security", "init", option, hosts, "--out", out.toString()));
    try (Stream<Path> files = Files.walk(out)) {
      files
          .filter(Files::isRegularFile)
          .forEach(file -> facts.add("security init " + option + " " + out.relativize(file)));
    }
  }

  private static List<String> run(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new AssertionError(List.of(command) + " exited with " + process.exitValue());
    }
    return output.lines().toList();
  }
}
