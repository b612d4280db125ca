package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A node restarts with a time of day that is wrong, and in the end with the right one. Its
/// monotonic clock is untouched. Proof: the process has loaded libfaketime.
final class ClockFault implements Fault {
  private static final String LIBRARY = "libfaketimeMT.so.1";

  private final TestCluster cluster;
  private final int victim;
  private final String offset;

  ClockFault(TestCluster cluster, int victim, boolean isAhead) {
    this.cluster = cluster;
    this.victim = victim;
    // A node does not start before its certificate is valid, which is an hour before its creation.
    offset = isAhead ? "+30d" : cluster.isSecured() ? "-30m" : "-30d";
  }

  @Override
  public String describe() {
    return "clock " + offset + " [" + victim + "]";
  }

  @Override
  public Set<Integer> disturbed() {
    return Set.of(victim);
  }

  @Override
  public Symptom symptom() {
    return new Symptom(
        "CLOCK_OFF", Set.of(victim), offset.startsWith("+") ? "ahead" : "behind", true);
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    restart(
        Map.of(
            "LD_PRELOAD", library().toString(),
            "FAKETIME", offset,
            "FAKETIME_DONT_FAKE_MONOTONIC", "1",
            "FAKETIME_FORCE_MONOTONIC_FIX", "0",
            "NO_FAKE_STAT", "1"));
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    Path maps = Path.of("/proc", Long.toString(cluster.node(victim).pid()), "maps");
    boolean isLoaded = Files.readString(maps).contains(LIBRARY);
    restart(Map.of());
    return new Proof(isLoaded, "node " + victim + (isLoaded ? " had " : " lacked ") + LIBRARY);
  }

  private void restart(Map<String, String> environment) throws IOException, InterruptedException {
    cluster.kill(victim);
    cluster.launch(victim, environment).awaitReady(TestCluster.READY_LIMIT);
  }

  /// Debian has it below `/usr/lib/ARCH/faketime`, and Fedora below `/usr/lib64/faketime`.
  private static Path library() throws IOException {
    try (Stream<Path> below = Files.list(Path.of("/usr/lib"))) {
      return Stream.concat(below, Stream.of(Path.of("/usr/lib"), Path.of("/usr/lib64")))
          .map(directory -> directory.resolve("faketime").resolve(LIBRARY))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(() -> new IOException("a wrong clock needs the package libfaketime"));
    }
  }
}
