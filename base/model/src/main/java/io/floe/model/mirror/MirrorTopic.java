package io.floe.model.mirror;

import io.floe.model.TopicId;
import java.util.UUID;

/// A topic that a mirror has created. Once promoted, it stays listed until the mirror is deleted,
/// even if the topic is, so that it is not mirrored again.
///
/// @param sourceId the source's id for the topic; zero if the source has no topic ids
/// @param reason why it has failed; otherwise empty
/// @param completeMillis a time, since 1970, at which the source had no tombstone that the copy
///   lacks. While the topic needs a verification, the negated metadata version that asked for it
public record MirrorTopic(
    TopicId id,
    String name,
    String mirror,
    UUID sourceId,
    Status status,
    String reason,
    long completeMillis) {

  public static final UUID NO_ID = new UUID(0, 0);

  /// The order is stored.
  public enum Status {
    MIRRORING,
    PAUSED,
    /// Stopped by a fault of the source that may pass.
    FAILED,
    /// Stopped for good: the copy and the source may have different records at one offset.
    DIVERGED,
    /// An ordinary topic that clients write.
    PROMOTED
  }

  public boolean isMirrored() {
    return status != Status.PROMOTED;
  }

  /// Whether a topic of the same name at the source is the one that was copied. A source without
  /// topic ids may get them by an upgrade.
  public boolean isCopyOf(UUID idAtSource) {
    return sourceId.equals(NO_ID) || sourceId.equals(idAtSource);
  }

  public boolean hasFailed() {
    return status == Status.FAILED || status == Status.DIVERGED;
  }

  /// Whether the mirror has continued without proof that the copy equals the source.
  public boolean needsVerification() {
    return completeMillis < 0;
  }

  public MirrorTopic with(Status newStatus, String newReason) {
    return new MirrorTopic(id, name, mirror, sourceId, newStatus, newReason, completeMillis);
  }

  public MirrorTopic completeAt(long millis) {
    return new MirrorTopic(id, name, mirror, sourceId, status, reason, millis);
  }

  /// Why a client may not do something, such as `take writes`.
  public String refusal(String action) {
    return "topic %s is a copy that mirror %s keeps, and cannot %s until 'floe mirror promote'"
        .formatted(name, mirror, action);
  }
}
