package io.floe.gateway.share;

import io.floe.model.share.SharePolicy;
import io.floe.model.transaction.Isolation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The configs of a share group that its partitions' leaders obey.
///
/// @param startAge where a new group begins: null for the log start, zero for the log end, and
///   otherwise at the first record that is not older
/// @param deadLetterTopic null if the group has none
/// @param copiesRecords whether a dead letter has the key, value and headers of its record
public record QueueConfig(
    SharePolicy policy,
    Isolation isolation,
    @Nullable Duration startAge,
    @Nullable String deadLetterTopic,
    boolean copiesRecords) {

  // The names of the group configs that Floe adds to Kafka's.
  public static final String ORDER = "floe.share.order";
  public static final String BACKOFF = "floe.share.retry.backoff.ms";
  public static final String BACKOFF_MAX = "floe.share.retry.backoff.max.ms";

  /// The policy for a topic. Records of the group's own dead-letter topic get no dead letter, which
  /// would be delivered and fail again.
  SharePolicy policyFor(String topic) {
    return topic.equals(deadLetterTopic)
        ? new SharePolicy(
            policy.isOrderedByKey(),
            policy.unfinishedMax(),
            policy.deliveriesMax(),
            policy.lockMillis(),
            policy.backoffMillis(),
            policy.backoffMaxMillis(),
            policy.mayRenew(),
            false)
        : policy;
  }
}
