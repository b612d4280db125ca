package io.floe.model.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.group.LatestValues.Entry;
import io.floe.model.transaction.ProducerIdentity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class LatestValuesTest {
  private static final int KEYS = 4;
  private static final int PRODUCERS = 3;

  private static byte[] bytes(Object text) {
    return text.toString().getBytes(UTF_8);
  }

  private static ProducerIdentity producer(long id) {
    return new ProducerIdentity(id, (short) 1);
  }

  @Test
  void keepsTheOrderOfTheLastWrites() {
    LatestValues latest = new LatestValues();
    for (String key : List.of("a", "b", "a", "c")) {
      latest.put(bytes(key), bytes(1));
    }
    latest.put(bytes("c"), null);
    assertThat(latest.checkpoint(1))
        .extracting(batch -> new String(batch.get(0).key(), UTF_8))
        .containsExactly("b", "a");
    latest.put(bytes("a"), null);
    latest.put(bytes("b"), null);
    assertThat(latest.liveBytes()).isZero();
  }

  /// Kafka's rules, in Kafka's terms: of two committed values, the higher log offset wins.
  private static final class Reference {
    final Map<Integer, Integer> committed = new TreeMap<>();
    final Map<Long, Map<Integer, Integer>> pending = new HashMap<>();

    /// A random record, whose value is its offset.
    Consumer<LatestValues> next(Random random, int offset) {
      int key = random.nextInt(KEYS);
      long id = random.nextInt(PRODUCERS);
      int kind = random.nextInt(10);
      if (kind < 2) {
        committed.put(key, offset);
        return latest -> latest.put(bytes(key), bytes(offset));
      }
      if (kind < 3) {
        committed.remove(key);
        pending.values().removeIf(values -> values.remove(key) != null && values.isEmpty());
        return latest -> latest.put(bytes(key), null);
      }
      if (kind < 8) {
        pending.computeIfAbsent(id, _ -> new HashMap<>()).put(key, offset);
        return latest -> latest.putPending(bytes(key), bytes(offset), producer(id));
      }
      boolean isCommit = random.nextBoolean();
      Map<Integer, Integer> ended = pending.remove(id);
      if (isCommit && ended != null) {
        ended.forEach((each, value) -> committed.merge(each, value, Math::max));
      }
      return latest -> latest.complete(id, isCommit);
    }

    /// For each key, its values in log order; a pending one with its producer.
    List<List<String>> state() {
      List<List<String>> state = new ArrayList<>();
      for (int key = 0; key < KEYS; key++) {
        Map<Integer, String> byOffset = new TreeMap<>();
        Integer value = committed.get(key);
        if (value != null) {
          byOffset.put(value, value.toString());
        }
        for (var producer : pending.entrySet()) {
          Integer held = producer.getValue().get(key);
          if (held != null) {
            byOffset.put(held, held + " of " + producer.getKey());
          }
        }
        state.add(List.copyOf(byOffset.values()));
      }
      return state;
    }
  }

  private static List<List<String>> state(LatestValues latest) {
    List<List<String>> state = new ArrayList<>();
    for (int key = 0; key < KEYS; key++) {
      state.add(latest.entries(bytes(key)).stream().map(LatestValuesTest::text).toList());
    }
    return state;
  }

  private static String text(Entry entry) {
    ProducerIdentity producer = entry.producer();
    return new String(entry.value(), UTF_8) + (producer == null ? "" : " of " + producer.id());
  }

  private static void replay(List<Entry> batch, LatestValues into) {
    for (Entry entry : batch) {
      ProducerIdentity producer = entry.producer();
      if (producer == null) {
        into.put(entry.key(), entry.value());
      } else {
        into.putPending(entry.key(), entry.value(), producer);
      }
    }
  }

  /// Crashes in the middle of a checkpoint after every third record, and drops the log before every
  /// complete one.
  private static void runWithCheckpoints(OffsetsRules rules, int seed) {
    Random random = new Random(seed);
    Reference reference = new Reference();
    LatestValues latest = new LatestValues(rules);
    for (int offset = 0; offset < 60; offset++) {
      reference.next(random, offset).accept(latest);
      if (random.nextInt(3) == 0) {
        List<List<Entry>> batches = latest.checkpoint(1 + random.nextInt(100));
        int written = random.nextInt(batches.size() + 1);
        long liveBytes = latest.liveBytes();
        if (written == batches.size()) {
          latest = new LatestValues(rules);
        }
        for (List<Entry> batch : batches.subList(0, written)) {
          replay(batch, latest);
        }
        assertThat(latest.liveBytes()).as("seed %d", seed).isEqualTo(liveBytes);
      }
      assertThat(state(latest)).as("seed %d", seed).isEqualTo(reference.state());
      assertThat(latest.pendingProducers().stream().map(ProducerIdentity::id).sorted().toList())
          .as("seed %d", seed)
          .isEqualTo(reference.pending.keySet().stream().sorted().toList());
    }
  }

  private static void runAllSeeds(OffsetsRules rules) {
    for (int seed = 0; seed < 100; seed++) {
      runWithCheckpoints(rules, seed);
    }
  }

  @Test
  void followsKafkasRulesThroughCompleteAndInterruptedCheckpoints() {
    runAllSeeds(OffsetsRules.SAFE);
  }

  @Test
  void aCheckpointThatSplitsAKeyIsCaught() {
    OffsetsRules splitting =
        new OffsetsRules() {
          @Override
          protected boolean mayEndBatch(boolean isLastOfKey) {
            return true;
          }
        };
    assertThatThrownBy(() -> runAllSeeds(splitting)).isInstanceOf(AssertionError.class);
  }
}
