package io.floe.actors.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.log.LogRead;
import io.floe.api.log.LogScan;
import io.floe.consensus.replication.core.VersionClaim;
import io.floe.model.batch.RecordHeader;
import io.floe.model.keys.KeyQuery;
import io.floe.model.keys.Versions;
import io.floe.model.metadata.FeatureLevel;
import io.floe.testsupport.log.MemoryLog;
import io.floe.testsupport.log.MemoryPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One partition's index and its reads, on a log in memory that loses, damages and compacts
/// records.
class PartitionIndexTest {
  private static final int SLICES_MAX = 10;

  private final MemoryLog node = new MemoryLog(FeatureLevel.HIGHEST);

  @TempDir Path directory;

  private MemoryPartition log;
  private PartitionIndex index;

  private void create(Map<String, String> configs) {
    node.register(MemoryLog.NODE, "localhost", 1);
    node.create("t", 1, configs);
    log = node.memory("t", 0);
    index = new PartitionIndex(node, new IndexPeers(node, _ -> null), log.id(), directory);
  }

  @AfterEach
  void close() throws IOException {
    index.close();
    node.close();
  }

  /// One attempt indexes for a slice of time. Like [KeyReads], this goes on where a slice ended.
  private List<String> read(KeyQuery query, long end) throws IOException {
    for (int slice = 1; ; slice++) {
      try {
        return new KeyRead(log, index, query)
            .answer(end)
            .map((record, _) -> UTF_8.decode(record.value()).toString());
      } catch (IOException e) {
        if (slice == SLICES_MAX || !e.getMessage().startsWith("the key index has reached")) {
          throw e;
        }
      }
    }
  }

  private List<String> history(String key) throws IOException {
    return read(KeyQuery.history(key.getBytes(UTF_8), 0, 0, 10), log.highWatermark());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopsAtDamagedRecordsUnlessItMaySkipThem(boolean skips) throws IOException {
    create(Map.of("floe.keys", "indexed", "floe.keys.skip-damage", Boolean.toString(skips)));
    log.fillOne("k", "damaged", List.of());
    log.fillOne("k", "intact", List.of());
    log.damageBelow(1);
    if (skips) {
      assertThat(history("k")).containsExactly("intact");
    } else {
      assertThatThrownBy(() -> history("k")).isInstanceOf(LogScan.Damaged.class);
    }
  }

  @Test
  void forgetsRecordsWhoseOffsetsAreReused() throws IOException {
    create(Map.of("floe.keys", "indexed"));
    log.fillOne("old", "lost", List.of());
    assertThat(history("old")).containsExactly("lost");
    index.flush();
    log.replaceFrom(0, 0);
    log.fillOne("new", "kept", List.of());
    assertThat(history("new")).containsExactly("kept");
    assertThat(history("old")).isEmpty();
  }

  @Test
  void findsAKeyWhoseRecordWasCompactedAwayDuringTheRead() throws IOException {
    create(Map.of("floe.keys", "indexed", "cleanup.policy", "compact"));
    log.batchesPerSegment = 1;
    log.fillCompacted(1);
    log.fillOne("k", "newer", List.of());
    node.sealDamaged("t", 0, 2);
    assertThat(read(KeyQuery.latest("k".getBytes(UTF_8)), 1)).containsExactly("newer");
  }

  @Test
  void looksUpVersionsOnlyOnceTheIndexHasReachedTheOpenSegment() {
    create(Map.of("floe.keys", "versioned"));
    log.fillOne("k", "v", List.of(new RecordHeader(Versions.VERSION, UTF_8.encode("1"))));
    node.sealDamaged("t", 0, 1);
    VersionLookups lookups = new VersionLookups(log, () -> index, Runnable::run, node.jobs());
    log.readAs(new LogRead.Failed("the disk is busy"));
    assertThat(lookUp(lookups)).isEqualTo("offset 0 cannot be read: the disk is busy");
    log.readAs(null);
    assertThat(lookUp(lookups)).isEqualTo("version 1 as of 1");
  }

  private String lookUp(VersionLookups lookups) {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    lookups.submit(
        log.stored().getFirst(),
        new VersionLookups.Receiver() {
          @Override
          public void found(VersionClaim claim) {
            outcome.complete(
                "version " + claim.keys().getFirst().indexed() + " as of " + claim.asOf());
          }

          @Override
          public void unavailable(String cause) {
            outcome.complete(cause);
          }
        });
    return outcome.join();
  }
}
