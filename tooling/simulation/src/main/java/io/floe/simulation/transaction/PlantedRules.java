package io.floe.simulation.transaction;

import io.floe.consensus.isolation.IsolationRules;
import io.floe.consensus.replication.core.TransactionGateRules;
import io.floe.consensus.transaction.TransactionRules;
import io.floe.model.group.OffsetsRules;

/// The rules of each core, with at most one of them broken on purpose.
public record PlantedRules(TransactionBug bug) {
  public TransactionRules coordinator() {
    return new TransactionRules() {
      @Override
      protected boolean markersAwaitCommit() {
        return bug != TransactionBug.MARKER_BEFORE_PREPARE_COMMITS && super.markersAwaitCommit();
      }

      @Override
      protected boolean verificationChecksLeadership() {
        return bug != TransactionBug.VERIFICATION_WITHOUT_LEADERSHIP_CHECK
            && super.verificationChecksLeadership();
      }

      @Override
      protected boolean resendsMarkersAfterLoad() {
        return bug != TransactionBug.PREPARE_NOT_RESENT && super.resendsMarkersAfterLoad();
      }
    };
  }

  public TransactionGateRules gate() {
    return new TransactionGateRules() {
      @Override
      protected boolean markerVoidsVerification() {
        return bug != TransactionBug.VERIFICATION_SURVIVES_A_MARKER
            && super.markerVoidsVerification();
      }

      @Override
      protected boolean isSameTransaction(int openNumber, int markerNumber) {
        return bug == TransactionBug.NUMBER_IGNORED
            || super.isSameTransaction(openNumber, markerNumber);
      }

      @Override
      protected boolean acknowledgesMismatch() {
        return bug == TransactionBug.MISMATCH_ACKNOWLEDGED || super.acknowledgesMismatch();
      }

      @Override
      protected boolean dropsOvertakenAnswer() {
        return bug != TransactionBug.STALE_ANSWER_ABORTS_THE_NEXT_TRANSACTION
            && super.dropsOvertakenAnswer();
      }
    };
  }

  public IsolationRules isolation() {
    return new IsolationRules() {
      @Override
      protected boolean isFinal(long markerOffset, long highWatermark) {
        return bug == TransactionBug.LSO_ADVANCED_BY_AN_UNCOMMITTED_MARKER
            || super.isFinal(markerOffset, highWatermark);
      }

      @Override
      protected boolean evictsOpenTransaction(int openCount) {
        return (bug == TransactionBug.OPEN_TRANSACTION_EVICTED && openCount > 1)
            || super.evictsOpenTransaction(openCount);
      }

      @Override
      protected boolean searchesLaterLists() {
        return bug != TransactionBug.LATER_OUTCOME_LISTS_IGNORED && super.searchesLaterLists();
      }

      @Override
      protected boolean readsMissingListAsEmpty() {
        return bug == TransactionBug.MISSING_LIST_READ_AS_EMPTY || super.readsMissingListAsEmpty();
      }
    };
  }

  public OffsetsRules offsets() {
    return new OffsetsRules() {
      @Override
      protected boolean mayEndBatch(boolean isLastOfKey) {
        return bug == TransactionBug.CHECKPOINT_SPLITS_A_KEY || super.mayEndBatch(isLastOfKey);
      }
    };
  }
}
