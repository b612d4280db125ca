package io.floe.bench.report;

/// A target for a contender by itself: the median must not exceed it, or not fall below it; or no
/// round may exceed it.
///
/// @param value the median, or the largest where no round may exceed the target
/// @param sign `≤` or `≥`
public record Limit(
    String workload,
    String quantity,
    String subject,
    double value,
    String sign,
    double target,
    boolean isMet) {

  public static Limit atMost(Series subject, double target) {
    return of(subject, "≤", target, subject.spread().median() <= target);
  }

  /// In every round.
  public static Limit alwaysAtMost(Series subject, double target) {
    double worst = subject.spread().max();
    return new Limit(
        subject.workload(),
        subject.quantity(),
        subject.contender(),
        worst,
        "≤",
        target,
        worst <= target);
  }

  public static Limit atLeast(Series subject, double target) {
    return of(subject, "≥", target, subject.spread().median() >= target);
  }

  private static Limit of(Series subject, String sign, double target, boolean isMet) {
    return new Limit(
        subject.workload(),
        subject.quantity(),
        subject.contender(),
        subject.spread().median(),
        sign,
        target,
        isMet);
  }
}
