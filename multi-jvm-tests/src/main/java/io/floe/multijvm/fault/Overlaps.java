package io.floe.multijvm.fault;

import static io.floe.multijvm.fault.FaultKind.BIT_FLIP;
import static io.floe.multijvm.fault.FaultKind.BIT_FLIP_WHILE_DOWN;
import static io.floe.multijvm.fault.FaultKind.DISK_WIPED;
import static io.floe.multijvm.fault.FaultKind.ISOLATE;
import static io.floe.multijvm.fault.FaultKind.ISOLATE_LEADER;
import static io.floe.multijvm.fault.FaultKind.KILL;
import static io.floe.multijvm.fault.FaultKind.KILL_LEADER;
import static io.floe.multijvm.fault.FaultKind.PAUSE;
import static io.floe.multijvm.fault.FaultKind.PAUSE_LEADER;

import java.util.EnumSet;
import java.util.Set;

/// The pairs of faults that may be active together.
///
/// Floe promises to lose nothing while the data of at most one node is destroyed, and to recover
/// while a majority of the nodes can talk to each other. So a background fault never destroys data,
/// and one that takes a node away meets no fault that does. When it hits a node, the other fault
/// hits a different one.
public final class Overlaps {
  private static final Set<FaultKind> STOPS = EnumSet.of(KILL, KILL_LEADER, PAUSE, PAUSE_LEADER);
  private static final Set<FaultKind> OTHERS_OF_ONE_NODE =
      EnumSet.of(ISOLATE, ISOLATE_LEADER, DISK_WIPED, BIT_FLIP, BIT_FLIP_WHILE_DOWN);

  private Overlaps() {}

  /// Whether `background` may last from before the beginning of `foreground` until after its end.
  public static boolean isAllowed(FaultKind background, FaultKind foreground) {
    if (background.group() == foreground.group()) {
      return false;
    }
    return switch (background) {
      case SLOW_SYNC -> STOPS.contains(foreground) || OTHERS_OF_ONE_NODE.contains(foreground);
      case PAUSE, ISOLATE, DATA_LOST_OF_ONE, LOSS -> STOPS.contains(foreground);
      default -> background.service() != null;
    };
  }
}
