package io.floe.simulation.mirror;

import io.floe.mirror.core.MirrorRules;

/// The bugs that the simulation can plant, and must catch.
public enum MirrorBug {
  NONE,
  ABORTED_BATCH_KEPT,
  PRODUCER_ID_KEPT,
  EXPECTED_OFFSET_IGNORED,
  GAP_FILLED_TO_HIGH_WATERMARK,
  SOURCE_EPOCH_FORGOTTEN,
  OLDER_EPOCH_TRUSTED,
  TOPIC_MATCHED_BY_NAME,
  CLIENT_WRITES_WHILE_MIRRORED,
  GROUP_OFFSET_UNCLAMPED,
  LOCAL_COMMIT_OVERWRITTEN,
  OFFSET_COPY_NOT_FENCED,
  BROKER_DEFAULT_OMITTED,
  PROMOTION_WITHOUT_RECHECK,
  UNPROVEN_COPY_TRUSTED;

  MirrorRules rules() {
    MirrorBug bug = this;
    return new MirrorRules() {
      @Override
      public boolean dropsAborted() {
        return bug != ABORTED_BATCH_KEPT;
      }

      @Override
      public boolean clearsProducers() {
        return bug != PRODUCER_ID_KEPT;
      }

      @Override
      public long coveredEnd(long lastBatchEnd, long highWatermark) {
        return bug == GAP_FILLED_TO_HIGH_WATERMARK
            ? highWatermark
            : SAFE.coveredEnd(lastBatchEnd, highWatermark);
      }

      @Override
      public boolean checksEpoch(int sourceEpoch) {
        return bug != SOURCE_EPOCH_FORGOTTEN && SAFE.checksEpoch(sourceEpoch);
      }

      @Override
      public boolean probesOlderEpoch() {
        return bug != OLDER_EPOCH_TRUSTED;
      }

      @Override
      public boolean verifiesWithoutProof() {
        return bug != UNPROVEN_COPY_TRUSTED;
      }

      @Override
      public boolean copiesBrokerDefaults() {
        return bug != BROKER_DEFAULT_OMITTED;
      }

      @Override
      public boolean rechecksBeforePromotion() {
        return bug != PROMOTION_WITHOUT_RECHECK;
      }
    };
  }
}
