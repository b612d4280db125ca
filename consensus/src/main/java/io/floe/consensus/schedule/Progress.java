package io.floe.consensus.schedule;

import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import java.util.ArrayList;
import java.util.List;

/// Which records of a schedule partition are finished: delivered, replaced or cancelled.
///
/// A single watermark in time would fail when a clock steps back, because new records would be
/// behind it. So each step also has the end of the log that it saw. One step remains unless clocks
/// went back. Their number has no limit, because a limit can stop all deliveries.
///
/// ```
///   version 1 | floor | count | (end | due time | offset)…      the numbers are varints
/// ```
///
/// @param floor every record below this offset is finished
/// @param steps by rising end and falling bound
public record Progress(long floor, List<Step> steps) {
  private static final int VERSION = 1;

  /// The records below the offset `end` that are before `bound` are finished.
  public record Step(long end, Position bound) {}

  public Progress {
    steps = List.copyOf(steps);
  }

  boolean isFinished(long dueMillis, long offset) {
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (offset < step.end && step.bound.follows(dueMillis, offset)) {
        return true;
      }
    }
    return offset < floor;
  }

  /// Adds a step, and drops those that it or the floor covers.
  Progress with(Step added, long newFloor) {
    List<Step> kept = new ArrayList<>(steps);
    if (steps.stream()
        .noneMatch(step -> step.end >= added.end && !added.bound.follows(step.bound))) {
      kept.removeIf(step -> step.end <= added.end && !step.bound.follows(added.bound));
      kept.add(added);
    }
    return new Progress(floor, kept).from(newFloor);
  }

  /// Raises the floor.
  Progress from(long offset) {
    long raised = Math.max(floor, offset);
    return new Progress(raised, steps.stream().filter(step -> step.end > raised).toList());
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter().u8(VERSION).var(floor).var(steps.size());
    steps.forEach(step -> out.var(step.end).var(step.bound.dueMillis()).var(step.bound.offset()));
    return out.toBytes();
  }

  /// Errors: [MalformedBytes].
  public static Progress decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new MalformedBytes("its version is " + version + ", and this release reads " + VERSION);
    }
    long floor = in.var();
    List<Step> steps = new ArrayList<>();
    for (int count = in.varCount(3); count > 0; count--) {
      steps.add(new Step(in.var(), new Position(in.var(), in.var())));
    }
    in.end();
    return new Progress(floor, steps);
  }
}
