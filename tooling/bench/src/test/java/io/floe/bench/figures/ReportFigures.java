package io.floe.bench.figures;

import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Report;
import io.floe.bench.report.Series;
import io.floe.bench.report.Spread;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/// The figures of one report, as the manual prints them. `docs/evidence/benchmarks/tables.txt`
/// describes the functions.
final class ReportFigures {
  private final String name;
  private final Report report;
  private final List<Record> missesNotShown = new ArrayList<>();

  ReportFigures(String name, Report report) {
    if (!report.isMeasurement()) {
      throw new IllegalArgumentException(name + " is a quick run");
    }
    if (!report.machine().commit().matches("[0-9a-f]+")) {
      throw new IllegalArgumentException(name + " is not from committed sources");
    }
    this.name = name;
    this.report = report;
    report.ratios().stream().filter(each -> !each.isMet()).forEach(missesNotShown::add);
    report.limits().stream().filter(each -> !each.isMet()).forEach(missesNotShown::add);
  }

  /// @param key a workload, a quantity, a contender, and for a ratio its base
  String print(String function, List<String> key) {
    String flag = isCold() || isBusy(key.getFirst()) ? " †" : "";
    return switch (function) {
      case "median" -> number(spread(key).median()) + flag;
      case "max" -> number(spread(key).max()) + flag;
      case "range" -> range(spread(key)) + flag;
      case "ratio" -> number(ratio(key).value()) + flag;
      case "compare" -> compare(key, flag);
      case "limit" -> range(spread(key)) + flag + " | " + target(limit(key));
      case String scaled when scaled.startsWith("median*") ->
          number(spread(key).median() * Double.parseDouble(scaled.replace("median*", ""))) + flag;
      default -> throw new IllegalArgumentException("there is no function " + function);
    };
  }

  /// The report's row in the table of runs.
  String run() {
    return "| [%s](benchmarks/%s.json) | `%s` | `%.8s` | %d × %s |"
        .formatted(
            name,
            name,
            report.command(),
            report.machine().commit(),
            report.machine().processors(),
            report.machine().cpu().replaceAll("\\(R\\)| Processor", ""));
  }

  /// The missed targets that nothing has printed so far.
  List<String> missesNotShown() {
    return missesNotShown.stream().map(each -> name + ": " + each).toList();
  }

  private boolean isCold() {
    return report.notes().stream().anyMatch(note -> note.endsWith(Report.COLD));
  }

  /// A workload that has no record of other load was measured in the rounds of another one.
  private boolean isBusy(String workload) {
    List<Series> all =
        report.series().stream().filter(each -> each.contender().equals(Series.OTHERS)).toList();
    List<Series> own = all.stream().filter(each -> each.workload().equals(workload)).toList();
    List<Series> relevant = own.isEmpty() ? all : own;
    return relevant.stream().anyMatch(each -> each.spread().max() > Series.BUSY_PERCENT);
  }

  private String compare(List<String> key, String flag) {
    Ratio ratio = ratio(key);
    missesNotShown.remove(ratio);
    return String.join(
        " | ",
        number(spread(key.subList(0, 3)).median()),
        number(spread(List.of(ratio.workload(), ratio.quantity(), ratio.base())).median()),
        range(new Spread(ratio.roundMin(), ratio.value(), ratio.roundMax())) + flag,
        ratio.direction() == Ratio.Direction.NONE
            ? "none"
            : target(ratio.direction().sign(), ratio.target(), ratio.isMet()));
  }

  private Spread spread(List<String> key) {
    return find(
            report.series(),
            key,
            each -> List.of(each.workload(), each.quantity(), each.contender()))
        .spread();
  }

  private Ratio ratio(List<String> key) {
    return find(
        report.ratios(),
        key,
        each -> List.of(each.workload(), each.quantity(), each.subject(), each.base()));
  }

  private Limit limit(List<String> key) {
    return find(
        report.limits(), key, each -> List.of(each.workload(), each.quantity(), each.subject()));
  }

  private <T> T find(List<T> all, List<String> key, Function<T, List<String>> keyOf) {
    return all.stream()
        .filter(each -> keyOf.apply(each).equals(key))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException(name + " has no " + String.join("; ", key)));
  }

  private String target(Limit limit) {
    missesNotShown.remove(limit);
    return target(limit.sign(), limit.target(), limit.isMet());
  }

  private static String target(String sign, double target, boolean isMet) {
    String shortest = number(target).replaceFirst("\\.0+$|(\\.\\d)0$", "$1");
    return sign + " " + shortest + (isMet ? ", met" : ", **missed**");
  }

  private static String range(Spread spread) {
    String min = number(spread.min());
    String max = number(spread.max());
    String to = spread.min() < 0 ? " to " : "–";
    return number(spread.median()) + (min.equals(max) ? "" : " (" + min + to + max + ")");
  }

  /// Three significant digits, with at most two decimals. A count has no decimals.
  static String number(double value) {
    double rounded = BigDecimal.valueOf(value).round(new MathContext(3)).doubleValue();
    if (Math.abs(rounded) >= 100 || value == Math.rint(value)) {
      return String.format(Locale.ROOT, "%,.0f", rounded);
    }
    return String.format(Locale.ROOT, Math.abs(rounded) >= 10 ? "%.1f" : "%.2f", value);
  }
}
