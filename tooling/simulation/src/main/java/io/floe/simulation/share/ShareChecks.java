package io.floe.simulation.share;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.RecordCursor;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.SharePolicy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// The invariants of a share partition, checked against the log's history and the coordinator's
/// committed state. A reset begins a new history, which has the next state epoch.
final class ShareChecks {
  static final String NOTHING_LOST = "every retained record is accepted or given up";
  static final String DEAD_LETTERS = "a record that is given up reaches the dead-letter topic";
  static final String ACCEPT_IS_FINAL = "no fetch after a confirmed accept returns the record";
  static final String KEY_ORDER = "a record waits until its predecessors are durably finished";
  static final String RESET_APPLIES = "no record below a reset's offset is delivered after it";
  static final String STATE_SURVIVES = "the committed state survives a coordinator's failover";
  static final String CONTENTS = "a fetch returns exactly the acquired, visible records";
  static final String ELIGIBLE = "a waiting fetch counts the records that it would acquire";

  /// What has happened under one state epoch.
  private static final class History {
    final long startOffset;
    final Map<Long, Integer> deliveries = new HashMap<>();
    final Set<Long> accepted = new HashSet<>();
    final Set<Long> rejected = new HashSet<>();
    final Set<Long> confirmedRejects = new HashSet<>();
    final Set<Long> deadLetters = new HashSet<>();

    /// The step at which a worker first learned of each.
    final Map<Long, Long> confirmedAccepts = new HashMap<>();

    StoredState committed;

    History(StoredState initial) {
      committed = initial;
      startOffset = initial.state().startOffset();
    }
  }

  private final QueueLog log;
  private final SharePolicy policy;
  private final List<History> histories = new ArrayList<>();

  /// Of the policy, only the order may change during a run.
  ShareChecks(QueueLog log, SharePolicy policy) {
    this.log = log;
    this.policy = policy;
    histories.add(new History(StateCoordinator.INITIAL));
  }

  /// The last committed state.
  StoredState committed() {
    return histories.getLast().committed;
  }

  void committed(StoredState state) {
    if (state.stateEpoch() == histories.size()) {
      histories.add(new History(state));
    }
    History history = histories.getLast();
    StoredState before = history.committed;
    history.committed = state;
    long from = before.state().startOffset();
    for (QueueLog.Produced record : log.records().subMap(from, state.endOffset()).values()) {
      if (state.isFinished(record.offset) && !before.isFinished(record.offset)) {
        finished(history, record);
      }
    }
  }

  private void finished(History history, QueueLog.Produced record) {
    long offset = record.offset;
    boolean needsDeadLetter = history.confirmedRejects.contains(offset);
    if (log.isVisible(record) && log.isRetained(record) && !history.accepted.contains(offset)) {
      require(isGivenUp(history, offset), NOTHING_LOST, offset, "is finished");
      needsDeadLetter = true;
    }
    if (needsDeadLetter && policy.hasDeadLetters()) {
      require(history.deadLetters.contains(offset), DEAD_LETTERS, offset, "is finished first");
    }
  }

  private boolean isGivenUp(History history, long offset) {
    return history.rejected.contains(offset)
        || history.deliveries.getOrDefault(offset, 0) >= policy.deliveriesMax();
  }

  boolean isFinished(int stateEpoch, long offset) {
    return histories.get(stateEpoch).committed.isFinished(offset);
  }

  void recovered(StoredState state) {
    if (!state.equals(committed())) {
      throw new BrokenInvariant(STATE_SURVIVES, committed() + " has become " + state);
    }
  }

  /// Returns false for a duplicate.
  boolean deadLettered(int stateEpoch, long offset) {
    History history = histories.get(stateEpoch);
    require(isGivenUp(history, offset), NOTHING_LOST, offset, "has a dead letter too early");
    return history.deadLetters.add(offset);
  }

  /// A leader sends records.
  ///
  /// @param stateEpoch that of the leader's state, or a later one under which the session began
  /// @param fetchStep when the worker sent the fetch
  void delivered(
      int stateEpoch,
      boolean isOrderedByKey,
      long fetchStep,
      List<Long> offsets,
      ByteBuffer batches) {
    checkContents(offsets, batches);
    History history = histories.get(stateEpoch);
    for (long offset : offsets) {
      QueueLog.Produced record = log.records().get(offset);
      if (record == null || !log.isVisible(record) || offset >= log.readableEnd()) {
        throw new BrokenInvariant(CONTENTS, "offset " + offset + " is not visible");
      }
      long confirmedStep = history.confirmedAccepts.getOrDefault(offset, Long.MAX_VALUE);
      require(confirmedStep > fetchStep, ACCEPT_IS_FINAL, offset, "is delivered again");
      require(offset >= history.startOffset, RESET_APPLIES, offset, "is delivered");
      if (isOrderedByKey && record.key != null) {
        checkKeyOrder(history, record);
      }
      history.deliveries.merge(offset, 1, Integer::sum);
    }
  }

  private static void checkContents(List<Long> offsets, ByteBuffer batches) {
    List<Long> sent = new ArrayList<>();
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      for (RecordCursor records = new BatchReader(1 << 20).open(batches, at); records.next(); ) {
        long offset = records.offset();
        require(QueueLog.valueAt(offset).equals(records.value()), CONTENTS, offset, "is damaged");
        sent.add(offset);
      }
    }
    if (!sent.equals(offsets)) {
      throw new BrokenInvariant(CONTENTS, offsets + " are acquired, and " + sent + " are sent");
    }
  }

  private void checkKeyOrder(History history, QueueLog.Produced record) {
    long from = Math.min(history.committed.state().startOffset(), record.offset);
    for (QueueLog.Produced earlier : log.records().subMap(from, record.offset).values()) {
      if (Objects.equals(earlier.key, record.key)
          && log.isVisible(earlier)
          && log.isRetained(earlier)) {
        require(
            history.committed.isFinished(earlier.offset),
            KEY_ORDER,
            record.offset,
            "passes offset " + earlier.offset);
      }
    }
  }

  /// A leader has applied an acknowledgement of a record that the member held.
  void applied(int stateEpoch, Acknowledgement.Type type, long offset) {
    if (type == Acknowledgement.Type.ACCEPT) {
      histories.get(stateEpoch).accepted.add(offset);
    } else if (type == Acknowledgement.Type.REJECT) {
      histories.get(stateEpoch).rejected.add(offset);
    } else if (type == Acknowledgement.Type.RETURN) {
      histories.get(stateEpoch).deliveries.merge(offset, -1, Integer::sum);
    }
  }

  /// A worker has learned that its acknowledgement succeeded.
  void confirmed(int stateEpoch, Acknowledgement acknowledgement, long step) {
    History history = histories.get(stateEpoch);
    for (long offset :
        log.records()
            .subMap(acknowledgement.firstOffset(), true, acknowledgement.lastOffset(), true)
            .keySet()) {
      if (acknowledgement.type() == Acknowledgement.Type.ACCEPT) {
        history.confirmedAccepts.putIfAbsent(offset, step);
      } else if (acknowledgement.type() == Acknowledgement.Type.REJECT) {
        history.confirmedRejects.add(offset);
      }
    }
  }

  static void require(boolean holds, String invariant, long offset, String otherwise) {
    if (!holds) {
      throw new BrokenInvariant(invariant, "the record at offset " + offset + " " + otherwise);
    }
  }
}
