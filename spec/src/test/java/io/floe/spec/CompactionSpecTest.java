package io.floe.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompactionSpecTest {
  private static final int HEAP_MEGABYTES = 1024;

  private Tlc tlc;

  @BeforeAll
  void openTlc() {
    tlc = new Tlc(HEAP_MEGABYTES, line -> {});
  }

  @AfterAll
  void closeTlc() {
    tlc.close();
  }

  /// The short form of the tests below.
  @Test
  void holdsInOneConfigurationAndRejectsOneBug() {
    holdsInEverySmallConfiguration("small/Reader", 9000);
    rejectsEachPlantedBug("GroupsOutOfOrder", "NoResurrection");
  }

  /// The second number keeps a configuration from becoming empty unnoticed.
  @ParameterizedTest
  @CsvSource({
    "small/EveryLog, 89000",
    "small/Quiet, 68000",
    "small/Reader, 9000",
    "small/Replicas, 38000",
    "small/TwoOwners, 114000",
  })
  @Tag("full")
  void holdsInEverySmallConfiguration(String configuration, long statesAtLeast) {
    TlcResult result = tlc.checkCompaction("compaction/" + configuration + ".cfg");
    System.out.println("RESULT spec compaction " + configuration + ": " + result.summary());
    assertThat(result.isClean()).as(result.output()).isTrue();
    assertThat(result.distinctStates()).isGreaterThan(statesAtLeast);
  }

  @ParameterizedTest
  @CsvSource({
    "CommitBeforeSync, TemporalProperty",
    "PendingIsOrphan, TemporalProperty",
    "WipedHolderCounts, TemporalProperty",
    "TrimKeepsRewrite, TemporalProperty",
    "CancelledRewriteCommits, TemporalProperty",
    "GenerationIgnored, TemporalProperty",
    "GroupsOutOfOrder, NoResurrection",
    "AbortedSupersedes, LatestKept",
    "LastRecordExpires, LatestKept",
    "TombstoneAgedByTimestamp, ReaderSeesDeletion",
    "NewestEpoch, ValidOffset",
    "ProducersReplayed, ProducerStateExact",
  })
  @Tag("full")
  void rejectsEachPlantedBug(String bug, String property) {
    TlcResult result = tlc.checkCompaction("compaction/mutations/" + bug + ".cfg");
    assertThat(result.violated()).as(result.output()).isEqualTo(property);
  }

  @Test
  void plantsEveryBugThatTheSpecificationKnows() throws IOException, URISyntaxException {
    Mutations.assertEachIsConfigured("Compaction.tla", "compaction/mutations");
  }
}
