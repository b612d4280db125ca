package io.floe.gateway.group;

import io.floe.gateway.share.SharePartitions;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// What a node refuses before Kafka's coordinator may store anything about a share group.
public final class ShareGroupRules {
  private ShareGroupRules() {}

  /// Why a share group cannot read these topics, or null.
  public static @Nullable ApiError refusal(
      MetadataState state, @Nullable Collection<String> topics) {
    String tooEarly = SharePartitions.whyUnsupported(state);
    if (tooEarly != null) {
      return new ApiError(Errors.UNSUPPORTED_VERSION, tooEarly);
    }
    for (String name : topics == null ? List.<String>of() : topics) {
      TopicRecord topic = state.topic(name);
      String problem = topic == null ? null : SharePartitions.whyNoQueue(topic);
      if (problem != null) {
        return new ApiError(Errors.INVALID_REQUEST, problem);
      }
    }
    return null;
  }
}
