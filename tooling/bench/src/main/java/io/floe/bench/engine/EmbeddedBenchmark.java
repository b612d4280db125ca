package io.floe.bench.engine;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.FlushProbe;
import io.floe.bench.disk.PageCache;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.embedded.Sync;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// `floe bench embedded`: the workloads that Walrus publishes numbers of, which are 10 threads with
/// records of 500 to 1,024 B, one at a time and 2,000 at a time. What is synced is compared with
/// what is synced, and what outlives only the process with what does no more.
public final class EmbeddedBenchmark {
  private static final int WRITERS = 10;
  private static final List<Integer> BATCHES = List.of(1, 2_000);
  private static final int SECONDS = 4;
  private static final double LEAD_SECONDS = 1;
  private static final int SIZE_MIN = 500;
  private static final int SIZE_MAX = 1_024;
  private static final long SEED = 42;

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final List<byte[]> records = records();

  private @Nullable WalrusPeer walrus;

  private EmbeddedBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new EmbeddedBenchmark(context).run();
  }

  /// As many as the largest batch, of bytes that nobody makes smaller.
  private static List<byte[]> records() {
    SplittableRandom random = new SplittableRandom(SEED);
    List<byte[]> made = new ArrayList<>();
    for (int i = 0; i < Collections.max(BATCHES); i++) {
      byte[] record = new byte[random.nextInt(SIZE_MIN, SIZE_MAX + 1)];
      random.nextBytes(record);
      made.add(record);
    }
    return List.copyOf(made);
  }

  private Report run() throws IOException, InterruptedException {
    boolean isQuick = context.options().isQuick();
    int seconds = context.options().seconds(SECONDS);
    Contender.Window window = Contender.Window.ofSeconds(isQuick ? 0.2 : LEAD_SECONDS, seconds);
    List<Library> libraries = new ArrayList<>();
    try {
      context.progress().step("building Walrus");
      walrus = WalrusPeer.build(context).orElse(null);
      context.progress().step(walrus == null ? "Walrus is skipped: no Cargo" : "opening everyone");
      openAll(libraries);
      for (int batch : BATCHES) {
        for (Library library : libraries) {
          context.progress().step("warm-up: " + library.name() + ", " + title(batch));
          append(library, batch, window);
        }
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        List<Library> order = new ArrayList<>(libraries);
        Collections.rotate(order, -round);
        for (int batch : BATCHES) {
          measure(order, batch, window, round);
        }
      }
    } finally {
      for (Library library : libraries) {
        library.close();
      }
    }
    return report(libraries, seconds);
  }

  private void openAll(List<Library> libraries) throws IOException {
    var scratch = context.scratch();
    libraries.add(new FloeLibrary(scratch.directory("floe-synced"), WRITERS, Sync.EACH));
    libraries.add(new RocksLibrary(scratch.directory("rocksdb-synced"), WRITERS, true));
    libraries.add(new FloeLibrary(scratch.directory("floe-written"), WRITERS, Sync.WRITTEN));
    libraries.add(new RocksLibrary(scratch.directory("rocksdb"), WRITERS, false));
    // Promises less than any of them.
    libraries.add(new FloeLibrary(scratch.directory("floe"), WRITERS, Sync.BACKGROUND));
  }

  private void measure(List<Library> order, int batch, Contender.Window window, int round)
      throws IOException, InterruptedException {
    String workload = title(batch);
    FlushProbe.Result probe = FlushProbe.run(context.scratch().path());
    log.add(workload, "flush probe", "p50 µs", probe.p50Micros());
    log.add(workload, "flush probe", "p99 µs", probe.p99Micros());
    context
        .quietRounds()
        .run(
            log,
            workload,
            () -> {
              OtherLoad others = OtherLoad.begin();
              if (round % 2 == 0) {
                measureWalrus(batch, window);
              }
              for (Library library : order) {
                context
                    .progress()
                    .step("round %d: %s, %s".formatted(round + 1, library.name(), workload));
                Contender.Result result = append(library, batch, window);
                log.add(workload, library.name(), "records/s", result.perSecond() * batch);
                log.add(workload, library.name(), "p50 µs", result.micros(50));
                log.add(workload, library.name(), "p99 µs", result.micros(99));
              }
              if (round % 2 == 1) {
                measureWalrus(batch, window);
              }
              return others.percentSinceBegin();
            });
  }

  private void measureWalrus(int batch, Contender.Window window)
      throws IOException, InterruptedException {
    if (walrus != null) {
      for (String name : List.of(WalrusPeer.SYNCED, WalrusPeer.WRITTEN)) {
        context.progress().step(name + ", " + title(batch));
        log.add(
            title(batch),
            name,
            "records/s",
            walrus.appendsPerSecond(name, WRITERS, batch, window) * batch);
        PageCache.writeBack(context.scratch().path());
      }
    }
  }

  /// Only single appends have a target.
  private Ratio overWalrus(int batch, Library floe, String mode, double target) {
    return Ratio.of(
        log.get(title(batch), floe.name(), "records/s"),
        log.get(title(batch), mode, "records/s"),
        batch == 1 ? Direction.AT_LEAST : Direction.NONE,
        batch == 1 ? target : 0);
  }

  private Contender.Result append(Library library, int batch, Contender.Window window)
      throws IOException, InterruptedException {
    try {
      return Writers.run(
          WRITERS,
          window,
          Thread.ofPlatform().name("writer-", 0).factory(),
          writer -> library.append(writer, some(batch)));
    } finally {
      library.empty();
      // Nobody pays for what another one left in the page cache.
      PageCache.writeBack(context.scratch().path());
    }
  }

  private List<byte[]> some(int batch) {
    int from = ThreadLocalRandom.current().nextInt(records.size() - batch + 1);
    return records.subList(from, from + batch);
  }

  private static String title(int batch) {
    return WRITERS
        + " threads, records of 500 to 1,024 B, "
        + (batch == 1 ? "one at a time" : "2,000 at a time");
  }

  private Report report(List<Library> libraries, int seconds) {
    List<Ratio> ratios = new ArrayList<>();
    for (int batch : BATCHES) {
      if (walrus != null) {
        ratios.add(overWalrus(batch, libraries.get(0), WalrusPeer.SYNCED, 3));
        ratios.add(overWalrus(batch, libraries.get(2), WalrusPeer.WRITTEN, 1));
      }
      for (int floe = 0; floe + 1 < libraries.size(); floe += 2) {
        String subject = libraries.get(floe).name();
        String base = libraries.get(floe + 1).name();
        ratios.add(
            Ratio.of(
                log.get(title(batch), subject, "records/s"),
                log.get(title(batch), base, "records/s"),
                Direction.NONE,
                0));
      }
    }
    return new Report(
        "embedded",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "measuredSeconds",
            Integer.toString(seconds),
            "floe",
            "default settings, a topic for each thread",
            "walrus",
            walrus == null ? "skipped, because Cargo is missing" : "walrus-rust 0.2.0",
            "rocksdb",
            "a WriteBatch for each append, recycled and filled logs, 512 MiB memtable"),
        log.series(),
        ratios,
        List.of());
  }
}
