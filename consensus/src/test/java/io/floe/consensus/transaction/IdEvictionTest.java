package io.floe.consensus.transaction;

import static io.floe.consensus.transaction.CoordinatorRig.A;
import static io.floe.consensus.transaction.CoordinatorRig.EXPIRATION_MILLIS;
import static io.floe.consensus.transaction.CoordinatorRig.initOf;
import static io.floe.model.transaction.TransactionError.CONCURRENT_TRANSACTIONS;
import static io.floe.model.transaction.TransactionError.INVALID_PRODUCER_ID_MAPPING;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which ids a coordinator forgets at `floe.transactions.max-ids`.
class IdEvictionTest {
  private final Map<String, ProducerIdentity> producers = new HashMap<>();
  private CoordinatorRig rig;

  private void limit(int ids) {
    rig = new CoordinatorRig(100, 1, ids, ids);
  }

  private void init(String id) {
    rig.pass(1);
    producers.put(id, rig.identity(initOf(id)));
  }

  private void write(String id) {
    rig.pass(1);
    assertThat(rig.ask(new TransactionRequest.Add(id, producers.get(id), 0, List.of(A))))
        .isInstanceOf(TransactionAnswer.Included.class);
  }

  private TransactionRequest end(String id, boolean isCommit) {
    return new TransactionRequest.End(id, producers.get(id), 0, isCommit, false);
  }

  private void commit(String id) {
    rig.pass(1);
    rig.identity(end(id, true));
    rig.commitMarkers();
  }

  private void transact(String id) {
    init(id);
    write(id);
    commit(id);
  }

  /// A Flink subtask begins the next transaction before it commits the previous one.
  private void runJob(String series, int checkpoints) {
    init(series + 1);
    write(series + 1);
    for (int checkpoint = 1; checkpoint <= checkpoints; checkpoint++) {
      init(series + (checkpoint + 1));
      if (checkpoint < checkpoints) {
        write(series + (checkpoint + 1));
      }
      commit(series + checkpoint);
    }
  }

  private List<String> ids() {
    return rig.core.listAfter("").map(TransactionDescription::transactionalId).toList();
  }

  @Test
  void aNewIdReplacesTheLongestIdleOneDurably() {
    limit(3);
    List.of("c", "b", "a").forEach(this::transact);
    init("c");
    assertThat(rig.evicted).isEmpty();

    init("d");
    rig.failOver();

    assertThat(ids()).containsExactly("a", "c", "d");
    assertThat(rig.refusal(end("b", true))).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    init("e");
    assertThat(rig.evicted).containsExactly("b", "a");
  }

  @Test
  void anOpenTransactionKeepsItsIdAndTheRefusalIsRetriable() {
    limit(2);
    for (String id : List.of("ongoing", "prepared")) {
      init(id);
      write(id);
    }
    rig.identity(end("prepared", true));
    assertThat(rig.refusal(initOf("new"))).isEqualTo(CONCURRENT_TRANSACTIONS);

    rig.commitMarkers();
    init("new");

    assertThat(ids()).containsExactly("new", "ongoing");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunningJobEvictsNeitherAStoppedJobNorAQuietProducer(boolean failsOver) {
    limit(12);
    runJob("stopped-0-", 9);
    init("quiet");
    if (failsOver) {
      rig.failOver();
    }

    runJob("running-0-", 40);

    assertThat(ids())
        .hasSize(12)
        .contains("quiet")
        .filteredOn(id -> id.startsWith("stopped"))
        .containsExactly("stopped-0-10", "stopped-0-8", "stopped-0-9");
    commit("stopped-0-8");
    commit("stopped-0-9");
  }

  @Test
  void everyTransactionOfTheLatestCheckpointCanBeCommittedAgain() {
    limit(10);
    List<String> pending = List.of("slow-3-1", "slow-3-2", "slow-3-3", "slow-3-4");
    for (String id : pending) {
      init(id);
      write(id);
    }
    pending.forEach(this::commit);

    runJob("running-0-", 30);

    pending.forEach(this::commit);
  }

  @Test
  void aJobWithoutRecordsEvictsOnlyTheIdsThatItHasSkipped() {
    limit(5);
    transact("idle-0-1");
    init("idle-1-1");

    for (int checkpoint = 2; checkpoint < 30; checkpoint++) {
      init("idle-0-" + checkpoint);
    }

    assertThat(ids())
        .containsExactly("idle-0-1", "idle-0-27", "idle-0-28", "idle-0-29", "idle-1-1");
  }

  @Test
  void anAbortSupersedesNothing() {
    limit(5);
    transact("failing-0-1");
    init("failing-0-2");
    write("failing-0-2");
    rig.identity(end("failing-0-2", false));
    rig.commitMarkers();

    for (int checkpoint = 1; checkpoint < 10; checkpoint++) {
      transact("running-0-" + checkpoint);
    }

    commit("failing-0-1");
  }

  @Test
  void idsThatAreUsedOnceEvictNeitherAStoppedJobNorAReusedId() {
    limit(6);
    transact("stopped-0-1");
    for (String pooled : List.of("pool-1-0", "pool-1-1")) {
      transact(pooled);
      transact(pooled);
    }

    for (int i = 0; i < 20; i++) {
      transact("request-" + i);
    }

    assertThat(ids()).contains("stopped-0-1", "pool-1-0", "pool-1-1");
  }

  @Test
  void aJobKeepsSomeHistoryInATableFullOfOlderIds() {
    limit(40);
    for (int i = 0; i < 40; i++) {
      transact("old" + i);
      transact("old" + i);
    }

    runJob("running-0-", 20);

    assertThat(rig.evicted).startsWith("old0", "old1", "old2", "old3", "old4", "old5");
    assertThat(ids()).contains("running-0-16", "old10").doesNotContain("running-0-10");
  }

  @Test
  void anExpiredIdIsNotEvictedAgain() {
    limit(2);
    init("expired");
    rig.pass(EXPIRATION_MILLIS);

    List.of("a", "b", "c").forEach(this::init);

    assertThat(rig.evicted).containsExactly("a");
  }

  @Test
  void aLoweredLimitAppliesAtTheNextNewId() {
    limit(6);
    List.of("a", "b", "c", "d", "e").forEach(this::init);
    List<byte[]> log = rig.log;
    limit(2);
    rig.log.addAll(log);
    rig.failOver();

    init("f");

    assertThat(ids()).containsExactly("e", "f");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-", "--", "7", "-7", "a--7", "a-7-", "a-b-7", "7-7"})
  void anIdThatDoesNotEndInTwoNumbersIsInNoSeries(String id) {
    IdEviction eviction = new IdEviction();
    TransactionRequest.Init init = new TransactionRequest.Init(id, 1, null);
    eviction.changed(TransactionEntry.created(init, new ProducerIdentity(1, (short) 0), 0));

    assertThat(eviction.next()).isEqualTo(new IdEviction.Choice(id, IdKind.USED_ONCE, 0));
  }
}
