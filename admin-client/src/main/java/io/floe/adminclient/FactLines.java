package io.floe.adminclient;

import io.floe.adminclient.ClusterHealth.HealthFinding;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.adminclient.ReplicaVerification.BadCopy;
import io.floe.adminclient.TopicSegments.GapLine;
import io.floe.adminclient.TopicSegments.SegmentLine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the lines of `ClusterFacts` and `SegmentFacts`.
///
/// Errors: [RemoteException] for lines that this version does not know.
final class FactLines {
  private FactLines() {}

  static ClusterHealth health(String text) {
    List<HealthFinding> findings = new ArrayList<>();
    List<Integer> safe = List.of();
    for (String[] field : lines(text)) {
      if (field[0].equals("safe") && field.length == 2) {
        safe = numbers(field[1]);
      } else {
        require(field, 7);
        findings.add(
            new HealthFinding(
                field[0],
                field[1],
                numbers(field[2]),
                Integer.parseInt(field[3]),
                words(field[4]),
                field[5],
                field[6]));
      }
    }
    return new ClusterHealth(findings, safe);
  }

  static List<PlannedMove> moves(String text) {
    List<PlannedMove> moves = new ArrayList<>();
    for (String[] field : lines(text)) {
      require(field, 6);
      moves.add(
          new PlannedMove(
              field[0],
              Integer.parseInt(field[1]),
              Long.parseLong(field[2]),
              Integer.parseInt(field[3]),
              Integer.parseInt(field[4]),
              field[5]));
    }
    return moves;
  }

  static TopicSegments segments(String topic, String text) {
    List<SegmentLine> segments = new ArrayList<>();
    List<GapLine> gaps = new ArrayList<>();
    int omitted = 0;
    for (String[] field : lines(text)) {
      switch (field[0]) {
        case "segment" -> {
          require(field, 10);
          segments.add(
              new SegmentLine(
                  Integer.parseInt(field[1]),
                  Long.parseLong(field[2]),
                  Integer.parseInt(field[3]),
                  Long.parseLong(field[4]),
                  Long.parseLong(field[5]),
                  field[6],
                  Integer.parseInt(field[7]),
                  words(field[8]),
                  Integer.parseInt(field[9])));
        }
        case "gap" -> {
          require(field, 6);
          gaps.add(
              new GapLine(
                  Integer.parseInt(field[1]),
                  Long.parseLong(field[2]),
                  Long.parseLong(field[3]),
                  Long.parseLong(field[4]),
                  field[5]));
        }
        case "omitted" -> {
          require(field, 3);
          omitted += Integer.parseInt(field[2]);
        }
        default -> throw unknown(field);
      }
    }
    return new TopicSegments(topic, segments, gaps, omitted);
  }

  /// What a node says of a verification; null when it knows nothing of that token.
  static @Nullable ReplicaVerification verification(int node, String token, String text) {
    String[] run = null;
    List<BadCopy> bad = new ArrayList<>();
    for (String[] field : lines(text)) {
      boolean isMeant = field.length > 1 && field[1].equals(token);
      if (isMeant && field[0].equals("run")) {
        require(field, 8);
        run = field;
      } else if (isMeant && field[0].equals("copy")) {
        require(field, 9);
        bad.add(
            new BadCopy(
                field[2],
                Integer.parseInt(field[3]),
                Long.parseLong(field[4]),
                Long.parseLong(field[5]),
                Long.parseLong(field[6]),
                field[7],
                field[8]));
      }
    }
    return run == null
        ? null
        : new ReplicaVerification(
            node,
            run[2].equals("done"),
            Integer.parseInt(run[3]),
            Integer.parseInt(run[4]),
            Long.parseLong(run[5]),
            Integer.parseInt(run[6]),
            Integer.parseInt(run[7]),
            bad);
  }

  private static List<String[]> lines(String text) {
    return text.lines().map(line -> line.split("\t", -1)).toList();
  }

  private static List<String> words(String list) {
    return list.isEmpty() ? List.of() : List.of(list.split(",", -1));
  }

  private static List<Integer> numbers(String list) {
    return words(list).stream().map(Integer::valueOf).toList();
  }

  private static void require(String[] field, int count) {
    if (field.length != count) {
      throw unknown(field);
    }
  }

  private static RemoteException unknown(String[] field) {
    return new RemoteException(
        "the node answered '" + String.join(" ", field) + "', which this version does not know",
        Kind.FAILED);
  }
}
