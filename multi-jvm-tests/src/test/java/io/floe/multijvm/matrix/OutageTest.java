package io.floe.multijvm.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.check.CompactionCheck;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutageTest {
  private static final long SECOND = 1_000_000_000L;

  private final List<Event> history = new ArrayList<>();

  private void nemesis(long seconds, String function, String note) {
    history.add(
        new Event(
            seconds * SECOND, History.NEMESIS, 0, Event.Type.INFO, 0, function, "", "", note));
  }

  private void done(long seconds, String process, String function, String key, String value) {
    long operation = history.size() + 1L;
    for (Event.Type type : List.of(Event.Type.INVOKE, Event.Type.OK)) {
      history.add(
          new Event(seconds * SECOND, process, 0, type, operation, function, key, value, ""));
    }
  }

  @Test
  void twoFaultsThatOverlapAreOneOutage() {
    nemesis(1, "inject", "pause");
    nemesis(3, "inject", "kill");
    nemesis(5, "end", "kill");
    done(6, "p1", "send", "records-0", "p1.0");
    nemesis(8, "end", "pause");
    done(13, "p1", "send", "records-0", "p1.1");

    assertThat(Outage.of(history)).isEqualTo(new Outage(7_000, 7_000, "kill during pause"));
  }

  @Test
  void writesToAMirrorsSourceEndNoOutage() {
    nemesis(1, "inject", "kill");
    done(2, "idempotent-gzip.0", CompactionCheck.WRITE, "orders-0", "record");
    nemesis(3, "end", "kill");
    done(9, "reader-0", CompactionCheck.READ, "orders-0", "");

    assertThat(Outage.of(history).worstMillis()).isEqualTo(8_000);
  }
}
