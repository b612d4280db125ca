package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.compaction.CleanerMemoryDriver;
import io.floe.bench.compaction.FloeCleaning;
import io.floe.bench.compaction.KafkaCleaning;
import io.floe.bench.compaction.KeyedLoad;
import io.floe.bench.disk.ScratchDirectory;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.model.batch.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Log compaction: the time and memory of a pass over many keys in a small heap, the rate of Floe's
/// cleaner beside Kafka's on the same batches, and [CompactionLatency].
public final class CompactionBenchmark {
  private static final String FLOE = "Floe";
  private static final String KAFKA = "Kafka";
  private static final String RATE = "MiB/s";
  private static final String LIVE_HEAP = "live heap MiB";

  private static final int HEAP_MIB = 256;
  private static final String JVM_FLAGS =
      "-Xmx"
          + HEAP_MIB
          + "m --enable-native-access=ALL-UNNAMED"
          + " --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED";
  private static final int MANY_KEYS = 20_000_000;

  /// A pass over many keys is long, and its memory does not vary.
  private static final int MEMORY_ROUNDS_MAX = 3;

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final List<Ratio> ratios = new ArrayList<>();
  private final List<Limit> limits = new ArrayList<>();
  private final Map<String, String> settings = new HashMap<>();

  private CompactionBenchmark(BenchContext context) {
    this.context = context;
  }

  /// Chooses what is measured.
  public static final class Parts {
    enum Part {
      ENGINE,
      LATENCY
    }

    @Option(
        names = "--only",
        paramLabel = "PART",
        description = "engine (memory and rates) or latency (default: both).")
    @Nullable Part only;
  }

  public static Report run(BenchContext context, Parts parts)
      throws IOException, InterruptedException {
    return new CompactionBenchmark(context).run(parts.only);
  }

  private Report run(Parts.@Nullable Part only) throws IOException, InterruptedException {
    if (only != Parts.Part.LATENCY) {
      measureEngine();
    }
    if (only != Parts.Part.ENGINE) {
      ratios.add(CompactionLatency.measure(context, log));
      settings.put("latency", CompactionLatency.describe());
    }
    return new Report(
        "compaction",
        context.command() + (only == null ? "" : " --only " + only.name().toLowerCase(Locale.ROOT)),
        !context.options().isQuick(),
        context.machine(),
        settings,
        log.series(),
        ratios,
        limits);
  }

  private void measureEngine() throws IOException, InterruptedException {
    int divisor = context.options().isQuick() ? 100 : 1;
    for (int keys : List.of(MANY_KEYS / 10 / divisor, MANY_KEYS / divisor)) {
      measureMemory(new KeyedLoad(Compression.NONE, keys + keys / 10, keys, 8));
    }
    try (KafkaCleaning kafka = new KafkaCleaning(context.scratch().directory("kafka"))) {
      for (Compression codec : List.of(Compression.NONE, Compression.LZ4)) {
        compare(new KeyedLoad(codec, 1_600_000 / divisor, 800_000 / divisor, 100), kafka);
        compare(new KeyedLoad(codec, 200_000 / divisor, 100_000 / divisor, 1_024), kafka);
      }
    }
    settings.put("heap", HEAP_MIB + " MiB for the passes whose memory is measured");
    settings.put("input", "16 KiB batches of JSON-like text; in the page cache for the rates");
    settings.put("rate", "stored input bytes; with the output's syncs, and Floe's verification");
  }

  private void measureMemory(KeyedLoad load) throws IOException, InterruptedException {
    context.progress().step(load.title());
    Path directory = context.scratch().directory("memory");
    Path store = directory.resolve("store");
    FloeCleaning.write(store, load);
    for (int round = 0; round < Math.min(MEMORY_ROUNDS_MAX, context.options().rounds()); round++) {
      JavaProcess pass =
          JavaProcess.start(
              "the pass",
              List.of(context.options().nodeFlags(JVM_FLAGS).split(" +", -1)),
              ClassPaths.own(),
              CleanerMemoryDriver.class.getName(),
              List.of(store.toString()),
              directory.resolve("output"));
      String[] result =
          pass.awaitSuccess(Duration.ofMinutes(10)).stream()
              .filter(line -> line.startsWith(CleanerMemoryDriver.RESULT))
              .findFirst()
              .orElseThrow(() -> new BenchException("the pass printed no result" + pass.tail()))
              .split(" ", -1);
      requireLatestOnly(FLOE, Long.parseLong(result[1]), load);
      log.add(load.title(), FLOE, "seconds", Double.parseDouble(result[2]));
      log.add(load.title(), FLOE, LIVE_HEAP, Double.parseDouble(result[3]));
      log.add(load.title(), FLOE, "peak RSS MiB", Double.parseDouble(result[4]));
    }
    limits.add(Limit.alwaysAtMost(log.get(load.title(), FLOE, LIVE_HEAP), HEAP_MIB));
    ScratchDirectory.delete(directory);
  }

  private void compare(KeyedLoad load, KafkaCleaning kafka) throws IOException {
    context.progress().step(load.title());
    Path store = context.scratch().directory("floe");
    FloeCleaning.write(store, load);
    List<ByteBuffer> batches = new ArrayList<>();
    load.forEachBatch(
        batch -> batches.add(ByteBuffer.allocate(batch.remaining()).put(batch).flip()));
    try (FloeCleaning floe = new FloeCleaning(store)) {
      int warmUpRounds = context.options().isQuick() ? 0 : 2;
      for (int round = -warmUpRounds; round < context.options().rounds(); round++) {
        for (String name : round % 2 == 0 ? List.of(FLOE, KAFKA) : List.of(KAFKA, FLOE)) {
          boolean isFloe = name.equals(FLOE);
          if (isFloe) {
            floe.prepare();
          } else {
            kafka.prepare(batches);
          }
          long beganNanos = System.nanoTime();
          long survivors = isFloe ? floe.clean(() -> {}) : kafka.clean();
          double seconds = (System.nanoTime() - beganNanos) / 1e9;
          requireLatestOnly(name, survivors, load);
          if (round >= 0) {
            log.add(load.title(), name, RATE, floe.sizeBytes() / 1048576.0 / seconds);
          }
        }
      }
    }
    ratios.add(
        Ratio.of(
            log.get(load.title(), FLOE, RATE),
            log.get(load.title(), KAFKA, RATE),
            Ratio.Direction.AT_LEAST,
            1));
    ScratchDirectory.delete(store);
  }

  private static void requireLatestOnly(String name, long survivors, KeyedLoad load) {
    if (survivors != load.keys()) {
      throw new BenchException(
          name + " kept " + survivors + " records of " + load.keys() + " keys");
    }
  }
}
