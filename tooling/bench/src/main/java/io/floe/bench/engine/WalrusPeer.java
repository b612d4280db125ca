package io.floe.bench.engine;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.disk.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The crate `walrus-rust`, driven by the program in `tooling/bench/src/main/walrus`. Each
/// measurement is a process of its own, because Walrus has one sync mode for a whole process.
final class WalrusPeer {
  static final String SYNCED = "Walrus, SyncEach";
  static final String WRITTEN = "Walrus, NoFsync";

  private static final long LIMIT_MINUTES = 10;
  private static final List<String> SOURCES = List.of("Cargo.toml", "src/main.rs");

  private final BenchContext context;
  private final Path program;

  private WalrusPeer(BenchContext context, Path program) {
    this.context = context;
    this.program = program;
  }

  /// Builds the program, in a copy so that Cargo leaves the sources alone. Empty without Cargo.
  static Optional<WalrusPeer> build(BenchContext context) throws IOException, InterruptedException {
    Path copy = context.home().resolve("target/walrus-peer");
    Files.createDirectories(copy.resolve("src"));
    for (String name : SOURCES) {
      Path source = context.home().resolve("tooling/bench/src/main/walrus").resolve(name);
      Files.write(copy.resolve(name), Files.readAllBytes(source));
    }
    Path log = copy.resolve("build.log");
    Process cargo;
    try {
      cargo =
          new ProcessBuilder("cargo", "build", "--release", "--target-dir", "target")
              .directory(copy.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException noCargo) {
      return Optional.empty();
    }
    await(cargo, "building Walrus", log);
    return Optional.of(new WalrusPeer(context, copy.resolve("target/release/walrus-peer")));
  }

  double appendsPerSecond(String name, int writers, int batch, Contender.Window window)
      throws IOException, InterruptedException {
    Path directory = context.scratch().directory("walrus");
    Path log = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(
                program.toString(),
                name.equals(SYNCED) ? "synced" : "written",
                Integer.toString(writers),
                Integer.toString(batch),
                Long.toString(window.leadNanos()),
                Long.toString(window.lengthNanos()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("WALRUS_DATA_DIR", directory.resolve("data").toString());
    builder.environment().put("WALRUS_QUIET", "1");
    await(builder.start(), name, log);
    double appends = Double.parseDouble(Files.readAllLines(log).getLast());
    ScratchDirectory.delete(directory);
    return appends * 1e9 / (double) window.lengthNanos();
  }

  private static void await(Process process, String what, Path log)
      throws IOException, InterruptedException {
    try {
      if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
        throw new BenchException(what + " failed:\n" + Files.readString(log));
      }
    } finally {
      process.destroyForcibly();
    }
  }
}
