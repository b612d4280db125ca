package io.floe.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.check.CompactionCheck;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.TransactionCheck;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.history.History;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EverythingWorkloadTest {
  private final Workload workload = new EverythingWorkload();

  @Test
  void needsASecuredClusterWithTwoDisksAndBothServices() {
    ClusterOptions options = workload.configure(ClusterOptions.of(3));

    assertThat(options.isSecured()).isTrue();
    assertThat(options.disks()).isEqualTo(2);
    assertThat(options.hasOwnSessions()).isTrue();
    assertThat(options.services()).containsExactlyInAnyOrder(Service.values());
  }

  @Test
  void aPartWithoutOperationsIsAFinding() {
    assertThat(workload.check(List.of()))
        .filteredOn(finding -> finding.rule().equals("not exercised"))
        .extracting(Finding::key)
        .containsExactly(
            "schemas",
            "mirror",
            "schedules",
            "versions",
            "queues",
            "s3-transit-transactions",
            "s3-transit-compaction",
            "transit-large");
  }

  @Test
  void theTablesOfBothPartsAreJudged() {
    History history = History.inMemory();
    History ledger = history.part("s3-transit-transactions");
    ledger.ok(ledger.invoke("final", 0, TransactionCheck.FINAL, "0", ""), "");
    History keys = history.part("s3-transit-compaction");
    keys.ok(keys.invoke("final", 0, CompactionCheck.FINAL, "table-0", ""), "");

    assertThat(workload.check(history.events()))
        .filteredOn(finding -> finding.rule().equals("table unread"))
        .extracting(Finding::key)
        .containsExactly("s3-transit-transactions: 0", "s3-transit-compaction: table-0");
  }

  /// The checkers of compaction and of the mirror read the same functions.
  @Test
  void eachCheckerJudgesOnlyItsOwnPart() {
    History history = History.inMemory();
    History mirror = history.part("mirror");
    mirror.ok(mirror.invoke("writer", 0, CompactionCheck.WRITE, "orders-0", "id:k:0:0"), "0");

    assertThat(workload.check(history.events()))
        .filteredOn(finding -> finding.key().endsWith("orders-0"))
        .extracting(finding -> finding.rule() + " " + finding.key())
        .containsExactly("unread mirror: orders-0");
  }
}
