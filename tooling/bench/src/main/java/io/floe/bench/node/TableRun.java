package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.util.List;

/// What the parts of `floe bench tables` share: their rounds, and the results so far.
record TableRun(BenchContext context, RoundLog log, List<Ratio> ratios, List<Limit> limits) {
  /// One contender's share of a round.
  @FunctionalInterface
  interface Turn {
    void measure(RoundLog results) throws IOException, InterruptedException;
  }

  /// A hundredth in a quick run.
  int size(int usual) {
    return context.options().isQuick() ? usual / 100 : usual;
  }

  /// The options of `floe start` for a cluster whose tables are in a new directory.
  List<String> nodeOptions(String lake) throws IOException {
    return List.of(
        "--http",
        "127.0.0.1:0",
        "--set",
        "floe.tables.url=" + context.scratch().directory(lake).toUri());
  }

  /// Runs the turns in alternating order. The first round takes them as they are given.
  void interleave(String workload, int warmUpRounds, List<Turn> turns)
      throws IOException, InterruptedException {
    List<Turn> order = turns;
    for (int round = context.options().isQuick() ? 0 : -warmUpRounds;
        round < context.options().rounds();
        round++) {
      context.progress().step(workload + (round < 0 ? ": warm-up" : ": round " + (round + 1)));
      List<Turn> current = order;
      if (round < 0) {
        var _ = round(current, new RoundLog());
      } else {
        context.quietRounds().run(log, workload, () -> round(current, log));
      }
      order = order.reversed();
    }
  }

  private static double round(List<Turn> order, RoundLog results)
      throws IOException, InterruptedException {
    OtherLoad others = OtherLoad.begin();
    for (Turn turn : order) {
      turn.measure(results);
    }
    return others.percentSinceBegin();
  }

  void compare(
      String workload,
      String quantity,
      String subject,
      String base,
      Direction direction,
      double target) {
    ratios.add(
        Ratio.of(
            log.get(workload, subject, quantity),
            log.get(workload, base, quantity),
            direction,
            target));
  }
}
