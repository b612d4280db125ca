package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `floe bench schemas`: what a registry with 10,000 Avro schemas costs a node.
///
/// One client sends requests in turn, each kind alternating with its yardstick.
public final class SchemaBenchmark {
  private static final String READ = "reads";
  private static final String WRITE = "changes";
  private static final String START = "start with an existing directory";
  private static final String LOOKUP = "schema by id";
  private static final String PROBE = "/livez";
  private static final String REGISTRATION = "registration of a second version";
  private static final String CREATION = "creation of a topic";
  private static final String FILLED = "with the schemas";
  private static final String EMPTY = "without schemas";
  private static final String DELAY = "later with the schemas";
  private static final String MICROS = "mean µs";
  private static final String SECONDS = "seconds";
  private static final int FIELDS = 12;
  private static final int WARM_UP_ROUNDS = 3;
  private static final int CHANGES = 100;

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final int schemaCount;
  private final Random random = new Random(1);
  private int changeCount;

  private SchemaBenchmark(BenchContext context) {
    this.context = context;
    this.schemaCount = context.options().isQuick() ? CHANGES : 10_000;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new SchemaBenchmark(context).run();
  }

  private Report run() throws IOException, InterruptedException {
    Path filled = context.scratch().directory("filled");
    Path empty = context.scratch().directory("empty");
    try (FloeServer node = start(filled)) {
      context.progress().step("registering " + schemaCount + " schemas");
      for (int subject = 0; subject < schemaCount; subject++) {
        register(node, subject, FIELDS);
      }
    }
    // Before the requests, whose topics would slow the start too.
    for (int round = -1; round < context.options().rounds(); round++) {
      context.progress().step("starts");
      measureStarts(filled, empty, round < 0 ? new RoundLog() : log);
    }
    try (FloeServer node = start(filled)) {
      for (int round = context.options().isQuick() ? 0 : -WARM_UP_ROUNDS;
          round < context.options().rounds();
          round++) {
        context.progress().step(round < 0 ? "warm-up" : "round " + (round + 1));
        measureRequests(node, round < 0 ? new RoundLog() : log);
      }
    }
    return new Report(
        "schemas",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "node",
            "one, with flags " + FloeServer.FLAGS,
            "schemas",
            schemaCount + " Avro records of " + FIELDS + " fields"),
        log.series(),
        List.of(
            Ratio.of(
                log.get(READ, LOOKUP, MICROS), log.get(READ, PROBE, MICROS), Direction.AT_MOST, 2),
            Ratio.of(
                log.get(WRITE, REGISTRATION, MICROS),
                log.get(WRITE, CREATION, MICROS),
                Direction.AT_MOST,
                2)),
        List.of(Limit.atMost(log.get(START, DELAY, SECONDS), 1)));
  }

  private FloeServer start(Path directory) throws IOException, InterruptedException {
    return FloeServer.start(
        context.home(),
        directory,
        context.options().nodeFlags(FloeServer.FLAGS),
        1,
        List.of("--http", "127.0.0.1:0"));
  }

  private void measureStarts(Path filled, Path empty, RoundLog results)
      throws IOException, InterruptedException {
    double without = startSeconds(empty);
    double with = startSeconds(filled);
    results.add(START, EMPTY, SECONDS, without);
    results.add(START, FILLED, SECONDS, with);
    results.add(START, DELAY, SECONDS, with - without);
  }

  private double startSeconds(Path directory) throws IOException, InterruptedException {
    try (FloeServer node = start(directory)) {
      return node.startTime().toNanos() / 1e9;
    }
  }

  private void measureRequests(FloeServer node, RoundLog results) throws IOException {
    int reads = 2 * schemaCount;
    double lookups = 0;
    double probes = 0;
    for (int i = 0; i < reads; i++) {
      lookups += send(node, "/registry/schemas/ids/" + (1 + random.nextInt(schemaCount)), null);
      probes += send(node, "/livez", null);
    }
    results.add(READ, LOOKUP, MICROS, lookups / reads);
    results.add(READ, PROBE, MICROS, probes / reads);
    double registrations = 0;
    double creations = 0;
    for (int i = 0; i < CHANGES; i++, changeCount++) {
      registrations +=
          register(node, changeCount % schemaCount, FIELDS + 1 + changeCount / schemaCount);
      creations += send(node, "/v1/topics", "{\"name\":\"topic-" + changeCount + "\"}");
    }
    results.add(WRITE, REGISTRATION, MICROS, registrations / CHANGES);
    results.add(WRITE, CREATION, MICROS, creations / CHANGES);
  }

  private static double register(FloeServer node, int subject, int fields) throws IOException {
    String schema =
        IntStream.range(0, fields)
            .mapToObj("{'name':'field_%d','type':['null','string'],'default':null}"::formatted)
            .collect(
                Collectors.joining(
                    ",", "{'type':'record','name':'Event" + subject + "','fields':[", "]}"));
    return send(
        node,
        "/registry/subjects/topic-" + subject + "-value/versions",
        "{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}");
  }

  /// The microseconds until the last byte of a successful response.
  ///
  /// @param body null for a GET
  private static double send(FloeServer node, String path, @Nullable String body)
      throws IOException {
    long beganNanos = System.nanoTime();
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://" + node.http() + path).toURL().openConnection();
    if (body != null) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    }
    try (InputStream response = connection.getInputStream()) {
      response.transferTo(OutputStream.nullOutputStream());
    }
    return (System.nanoTime() - beganNanos) / 1e3;
  }
}
