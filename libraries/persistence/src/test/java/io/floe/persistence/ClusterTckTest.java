package io.floe.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.floe.testsupport.ScalaTestRunner;
import java.io.Serial;
import java.util.List;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.journal.JavaJournalSpec;
import org.apache.pekko.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Pekko's compatibility kit, with every optional capability on.
class ClusterTckTest {
  /// They need several snapshots of one entity.
  private static final List<String> OMITTED =
      List.of(
          "matching an upper sequence number bound",
          "load the most recent snapshot matching upper sequence number and timestamp bounds",
          "identified by sequenceNr in snapshot metadata",
          "delete all snapshots matching upper sequence number and timestamp bounds",
          "with non-matching upper timestamp bounds");

  @TestFactory
  List<DynamicTest> journalKeepsPekkosContract() {
    try (JournalCluster cluster = new JournalCluster()) {
      List<DynamicTest> tests = ScalaTestRunner.run(new JournalSpec(cluster.withTopics("tck")));
      assertThat(tests).hasSize(17);
      return tests;
    }
  }

  @TestFactory
  List<DynamicTest> snapshotStoreKeepsPekkosContractForOneSnapshot() {
    try (JournalCluster cluster = new JournalCluster()) {
      List<DynamicTest> tests = ScalaTestRunner.run(new SnapshotSpec(cluster.withTopics("tck")));
      List<DynamicTest> kept =
          tests.stream()
              .filter(test -> OMITTED.stream().noneMatch(test.getDisplayName()::endsWith))
              .toList();
      assertThat(kept).hasSize(tests.size() - OMITTED.size()).hasSizeGreaterThanOrEqualTo(7);
      return kept;
    }
  }

  static final class JournalSpec extends JavaJournalSpec {
    @Serial private static final long serialVersionUID = 1;

    JournalSpec(Config config) {
      super(config);
    }

    @Override
    public CapabilityFlag supportsRejectingNonSerializableObjects() {
      return CapabilityFlag.on();
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return CapabilityFlag.on();
    }
  }

  static final class SnapshotSpec extends JavaSnapshotStoreSpec {
    @Serial private static final long serialVersionUID = 1;

    SnapshotSpec(Config config) {
      super(config);
    }

    @Override
    public CapabilityFlag supportsMetadata() {
      return CapabilityFlag.on();
    }
  }
}
