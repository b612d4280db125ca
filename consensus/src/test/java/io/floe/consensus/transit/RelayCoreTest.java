package io.floe.consensus.transit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.transit.RelayCore.Receipt;
import io.floe.consensus.transit.RelayCore.Result;
import io.floe.consensus.transit.RelayCore.Sent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RelayCoreTest implements RelayCore.Effects<String, String> {
  private final RelayCore<String, String> core = new RelayCore<>(7, 100, TransitRules.SAFE, this);
  private final List<String> effects = new ArrayList<>();
  private final Map<String, Sent<String>> sent = new HashMap<>();

  @Override
  public void send(long call, List<Sent<String>> batches, boolean needsBodies) {
    batches.forEach(each -> sent.put(each.batch(), each));
    effects.add((needsBodies ? "bodies " : "send ") + batches.stream().map(Sent::batch).toList());
  }

  @Override
  public void poll() {
    effects.add("poll");
  }

  @Override
  public void taken(String batch) {
    effects.add("taken " + batch);
  }

  @Override
  public void answer(String batch, String result) {
    effects.add(result + " " + batch);
  }

  @Override
  public void refuse(String batch) {
    effects.add("refused " + batch);
  }

  @Override
  public void giveUp(String batch) {
    effects.add("unknown " + batch);
  }

  private void add(String batch, int sizeBytes) {
    core.add(batch, sizeBytes, 1, 1, 0);
  }

  private void expect(String... expected) {
    assertThat(effects).containsExactly(expected);
    effects.clear();
  }

  private void ack(String batch) {
    core.polled(List.of(new Result<>(sent.get(batch).ticket(), "acked")), 0);
  }

  @Test
  void keepsOneCallInFlightAndBoundsItsSize() {
    add("a", 10);
    add("b", 60);
    add("c", 40);
    add("d", 500);
    expect("poll", "send [a]");

    core.received(Receipt.ACCEPTED, 0);
    expect("taken a", "send [b, c]");
    core.received(Receipt.ACCEPTED, 0);
    expect("taken b", "taken c", "send [d]");
    ack("c");
    expect("acked c", "poll");
  }

  @Test
  void aResultMayOvertakeItsReceiptOrATimeout() {
    add("a", 10);
    ack("a");
    core.received(Receipt.UNKNOWN, 0);
    expect("poll", "send [a]", "taken a", "acked a");
  }

  @Test
  void repeatsOnlyACallWhoseBlocksWereMissing() {
    add("a", 10);
    add("b", 10);
    add("c", 100);
    core.received(Receipt.BODIES_NEEDED, 0);
    expect("poll", "send [a]", "bodies [a]");

    core.received(Receipt.UNKNOWN, 0);
    expect("taken a", "unknown a", "send [b]");
    core.received(Receipt.REFUSED, 0);
    expect("taken b", "refused b", "send [c]");
  }

  @Test
  void theConnectionNumberChangesWithLossesEpochsAndClients() {
    add("a", 100);
    add("same", 100);
    add("after a loss", 100);
    core.add("other epoch", 100, 1, 2, 0);
    core.add("other client", 100, 2, 1, 0);
    for (Receipt receipt :
        List.of(Receipt.ACCEPTED, Receipt.REFUSED, Receipt.ACCEPTED, Receipt.ACCEPTED)) {
      core.received(receipt, 0);
    }

    assertThat(sent.remove("same").connection()).isEqualTo(sent.get("a").connection());
    assertThat(sent.values().stream().map(Sent::connection))
        .hasSize(4)
        .doesNotHaveDuplicates()
        .allMatch(number -> number >= 1L << 62);
  }

  @Test
  void aFailedPollLeavesNoBatchWaiting() {
    add("a", 10);
    add("b", 10);
    core.received(Receipt.ACCEPTED, 0);
    effects.clear();

    core.pollFailed();
    expect("unknown a");
    core.received(Receipt.ACCEPTED, 0);
    expect("taken b", "unknown b");
    add("c", 10);
    core.received(Receipt.ACCEPTED, 0);
    expect("poll", "send [c]", "taken c");
  }

  @Test
  void givesUpOnAWriterThatHasForgottenABatch() {
    add("a", 10);
    core.received(Receipt.ACCEPTED, 0);
    effects.clear();

    core.polled(List.of(), TimeUnit.SECONDS.toNanos(29));
    expect("poll");
    core.polled(List.of(), TimeUnit.SECONDS.toNanos(30));
    expect("unknown a");
  }
}
