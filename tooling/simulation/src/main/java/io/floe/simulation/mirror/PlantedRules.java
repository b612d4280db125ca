package io.floe.simulation.mirror;

import io.floe.consensus.replication.core.MirrorGate;
import io.floe.mirror.core.MirrorRules;
import io.floe.model.mirror.CopiedOffsets;
import io.floe.model.mirror.MirrorTopic;
import java.util.UUID;

/// The rules that nodes run, with one of them broken.
record PlantedRules(MirrorBug bug) implements MirrorRules, MirrorGate.Rules, CopiedOffsets.Rules {
  @Override
  public boolean dropsAborted() {
    return bug != MirrorBug.ABORTED_BATCH_KEPT;
  }

  @Override
  public boolean clearsProducers() {
    return bug != MirrorBug.PRODUCER_ID_KEPT;
  }

  @Override
  public long coveredEnd(long lastBatchEnd, long highWatermark) {
    return bug == MirrorBug.GAP_FILLED_TO_HIGH_WATERMARK
        ? highWatermark
        : MirrorRules.super.coveredEnd(lastBatchEnd, highWatermark);
  }

  @Override
  public boolean checksEpoch(int sourceEpoch) {
    return bug != MirrorBug.SOURCE_EPOCH_FORGOTTEN && MirrorRules.super.checksEpoch(sourceEpoch);
  }

  @Override
  public boolean probesOlderEpoch() {
    return bug != MirrorBug.OLDER_EPOCH_TRUSTED;
  }

  @Override
  public boolean verifiesWithoutProof() {
    return bug != MirrorBug.UNPROVEN_COPY_TRUSTED;
  }

  @Override
  public boolean copiesBrokerDefaults() {
    return bug != MirrorBug.BROKER_DEFAULT_OMITTED;
  }

  @Override
  public boolean rechecksBeforePromotion() {
    return bug != MirrorBug.PROMOTION_WITHOUT_RECHECK;
  }

  @Override
  public boolean isSameTopic(MirrorTopic topic, UUID idAtSource) {
    return bug == MirrorBug.TOPIC_MATCHED_BY_NAME
        || MirrorRules.super.isSameTopic(topic, idAtSource);
  }

  @Override
  public long groupOffset(long sourceOffset, long localEnd) {
    return bug == MirrorBug.GROUP_OFFSET_UNCLAMPED
        ? sourceOffset
        : MirrorRules.super.groupOffset(sourceOffset, localEnd);
  }

  @Override
  public boolean fencesBeforePromotion() {
    return bug != MirrorBug.OFFSET_COPY_NOT_FENCED;
  }

  @Override
  public boolean continuesLog(long endOffset, long expectedOffset) {
    return bug == MirrorBug.EXPECTED_OFFSET_IGNORED
        || MirrorGate.Rules.super.continuesLog(endOffset, expectedOffset);
  }

  @Override
  public boolean refusesClients() {
    return bug != MirrorBug.CLIENT_WRITES_WHILE_MIRRORED;
  }

  @Override
  public boolean isCopied(int storedEpoch) {
    return bug == MirrorBug.LOCAL_COMMIT_OVERWRITTEN
        || CopiedOffsets.Rules.super.isCopied(storedEpoch);
  }
}
