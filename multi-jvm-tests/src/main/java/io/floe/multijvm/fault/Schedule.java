package io.floe.multijvm.fault;

import io.floe.multijvm.fault.FaultKind.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Which faults come when: a pure function of its arguments, so that a seed says it all. Kinds come
/// in shuffled rounds, so that each comes before any comes twice; a round begins with one kind of
/// each group, so that also a short run has something of everything.
///
/// @param steps one after the other
public record Schedule(long seed, List<Step> steps) {
  private static final long QUIET_MIN_MILLIS = 1_500;
  private static final long QUIET_MAX_MILLIS = 4_000;

  public Schedule {
    steps = List.copyOf(steps);
  }

  /// A second fault, which begins before that of a step and ends after it.
  ///
  /// @param draw chooses its victim: any number
  public record Background(FaultKind kind, int draw) {}

  /// One fault, or two that overlap.
  ///
  /// @param quiet before it
  /// @param draw chooses its victim: any number
  /// @param hold how long it stays
  public record Step(
      int number,
      FaultKind kind,
      Duration quiet,
      int draw,
      Duration hold,
      @Nullable Background background) {
    public Step {
      if (background != null && !Overlaps.isAllowed(background.kind(), kind)) {
        throw new IllegalArgumentException(kind + " may not happen during " + background.kind());
      }
    }

    public Step(int number, FaultKind kind, Duration quiet, int draw, Duration hold) {
      this(number, kind, quiet, draw, hold, null);
    }

    /// This step with a background.
    public Step during(FaultKind other, int otherDraw) {
      return new Step(number, kind, quiet, draw, hold, new Background(other, otherDraw));
    }

    /// The kinds of its one or two faults.
    public List<FaultKind> kinds() {
      return background == null ? List.of(kind) : List.of(background.kind(), kind);
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%2d. after %.1f s: %s for %.1f s (draw %d)%s",
          number,
          quiet.toMillis() / 1e3,
          kind.name().toLowerCase(Locale.ROOT),
          hold.toMillis() / 1e3,
          draw,
          background == null
              ? ""
              : " during "
                  + background.kind().name().toLowerCase(Locale.ROOT)
                  + " (draw "
                  + background.draw()
                  + ")");
    }
  }

  /// Draws a schedule.
  ///
  /// @param length the steps take about so long, without the time that the cluster needs to
  ///   recover, or longer, until there was a fault of each group
  public static Schedule of(long seed, List<FaultKind> kinds, Duration length) {
    if (kinds.isEmpty()) {
      throw new IllegalArgumentException("no faults");
    }
    Random random = new Random(seed);
    List<Step> steps = new ArrayList<>();
    List<FaultKind> round = new ArrayList<>();
    long millis = 0;
    long groups = kinds.stream().map(FaultKind::group).distinct().count();
    while (millis < length.toMillis() || steps.size() < groups) {
      if (round.isEmpty()) {
        round.addAll(round(kinds, random).reversed());
      }
      FaultKind kind = round.removeLast();
      Duration quiet = millis(random, QUIET_MIN_MILLIS, QUIET_MAX_MILLIS);
      Duration hold =
          switch (kind) {
            case KILL,
                KILL_LEADER,
                KILL_ALL,
                KILL_DURING_REPAIR,
                KILL_DURING_SEAL,
                KILL_DURING_ROLL,
                KILL_QUEUE_LEADER,
                KILL_SHARE_COORDINATOR,
                KILL_GROUP_COORDINATOR ->
                millis(random, 200, 4_000);
            // Pekko takes a node for lost after some 10 s of silence, 7 s later it is removed.
            case PAUSE_LONG -> millis(random, 21_000, 60_000);
            case FAILED_SYNC -> millis(random, 1_000, 3_000);
            default -> millis(random, 4_000, 10_000);
          };
      steps.add(new Step(steps.size() + 1, kind, quiet, random.nextInt(1000), hold));
      millis += quiet.toMillis() + hold.toMillis();
    }
    return new Schedule(seed, steps);
  }

  /// Each kind once: first one of each group, then another one of those that have more, and so on.
  private static List<FaultKind> round(List<FaultKind> kinds, Random random) {
    List<FaultKind> left = new ArrayList<>(kinds);
    Collections.shuffle(left, random);
    List<FaultKind> round = new ArrayList<>();
    while (!left.isEmpty()) {
      Set<Group> met = EnumSet.noneOf(Group.class);
      List<FaultKind> lap = left.stream().filter(kind -> met.add(kind.group())).toList();
      round.addAll(lap);
      left.removeAll(lap);
    }
    return round;
  }

  /// Each kind once.
  public static Schedule round(long seed, List<FaultKind> kinds) {
    // No kind takes two minutes.
    Schedule longer = of(seed, kinds, Duration.ofMinutes(2L * kinds.size()));
    return new Schedule(seed, longer.steps().subList(0, kinds.size()));
  }

  /// The same steps, of which every second one that can have a background gets one. The others stay
  /// single, so that the object store and the source also work for much of the time.
  ///
  /// @param kinds from which the backgrounds are drawn
  public Schedule withOverlaps(List<FaultKind> kinds) {
    // Its own draws leave those of the steps as they are.
    SplittableRandom random = new SplittableRandom(seed);
    List<Step> overlapped = new ArrayList<>();
    int possible = 0;
    for (Step step : steps) {
      List<FaultKind> allowed =
          kinds.stream().filter(kind -> Overlaps.isAllowed(kind, step.kind())).toList();
      if (allowed.isEmpty() || possible++ % 2 == 1) {
        overlapped.add(step);
        continue;
      }
      // A fault of a service fits almost every step, so the rarer pairs of nodes' faults go first.
      List<FaultKind> ofNodes = allowed.stream().filter(kind -> kind.service() == null).toList();
      List<FaultKind> from = ofNodes.isEmpty() || random.nextInt(3) == 0 ? allowed : ofNodes;
      overlapped.add(step.during(from.get(random.nextInt(from.size())), random.nextInt(1000)));
    }
    return new Schedule(seed, overlapped);
  }

  /// Whether any step has two faults.
  public boolean hasOverlaps() {
    return steps.stream().anyMatch(step -> step.background() != null);
  }

  private static Duration millis(Random random, long min, long max) {
    return Duration.ofMillis(min + random.nextLong(max - min + 1));
  }
}
