package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FetchSlotsTest {
  @Test
  void aRepairThatEndedWhileItWaitedLeavesItsSlotToTheNext() {
    FetchSlots slots = new FetchSlots();
    for (int i = 0; i < BulkServer.READS_MAX; i++) {
      slots.whenFree(() -> true);
    }
    List<String> sent = new ArrayList<>();
    slots.whenFree(() -> false);
    slots.whenFree(() -> sent.add("first"));
    slots.whenFree(() -> sent.add("second"));
    assertThat(sent).isEmpty();

    slots.fetchEnded();

    assertThat(sent).containsExactly("first");
  }
}
