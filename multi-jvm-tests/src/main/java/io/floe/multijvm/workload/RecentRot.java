package io.floe.multijvm.workload;

import io.floe.multijvm.fault.Nemesis;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.util.List;

/// The one case in which a client may get a damaged batch. A node does not verify bytes again that
/// it has verified in the last ten minutes, so a reader that rewinds can get a bit that has changed
/// since. Its own checksum then rejects the batch.
final class RecentRot {
  private RecentRot() {}

  /// Whether the failure is a wrong checksum, while bits of a running node are changed.
  static boolean explains(Throwable failure, List<Event> history) {
    return isWrongChecksum(failure) && areBitsChanged(history);
  }

  private static boolean isWrongChecksum(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (String.valueOf(cause.getMessage()).contains("is corrupt (stored crc")) {
        return true;
      }
    }
    return false;
  }

  private static boolean areBitsChanged(List<Event> history) {
    for (Event event : history.reversed()) {
      if (event.process().equals(History.NEMESIS)) {
        if (event.function().equals(Nemesis.PROOF)) {
          return false;
        }
        if (event.function().equals("inject") && event.note().contains("bits change at ")) {
          return true;
        }
      }
    }
    return false;
  }
}
