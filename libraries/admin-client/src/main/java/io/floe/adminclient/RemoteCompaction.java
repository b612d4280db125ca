package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.admin.CompactionReport;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.CompactionFormats;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;

/// Starts and follows compaction passes.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class RemoteCompaction {
  /// Keeps a request below the 32,767 bytes of a string in Kafka's protocol.
  private static final int PARTITIONS_PER_REQUEST = 2_000;

  private final TunnelClient tunnel;
  private final TopicAdmin topics;

  RemoteCompaction(TunnelClient tunnel, TopicAdmin topics) {
    this.tunnel = tunnel;
    this.topics = topics;
  }

  /// [CompactionReport#NONE] if there is no such topic, or the node does not know compaction.
  public CompactionReport report(String topic) {
    try {
      return tunnel.report(
          "read the compaction status of topic " + topic,
          AdminConfigs.COMPACTION_OF + topic,
          CompactionFormats::decode);
    } catch (RemoteException e) {
      if (TunnelClient.mayBeUnknownReport(e)) {
        return CompactionReport.NONE;
      }
      throw e;
    }
  }

  /// Returns when the leaders have accepted the request. It may be repeated with the same id.
  ///
  /// @param partitions empty for all
  public void start(String topic, Set<Integer> partitions, long request) {
    List<Integer> all = partitions.stream().sorted().toList();
    int from = 0;
    do {
      int to = Math.min(all.size(), from + PARTITIONS_PER_REQUEST);
      start(topic, new CompactionFormats.Start(request, Set.copyOf(all.subList(from, to))));
      from = to;
    } while (from < all.size());
  }

  private void start(String topic, CompactionFormats.Start start) {
    String action = "compact topic " + topic;
    try {
      tunnel.append(action, AdminConfigs.COMPACTION_OF + topic, AdminConfigs.START, start.encode());
    } catch (RemoteException e) {
      throw switch (e.kind()) {
        case DENIED -> RemoteFailures.needs(action, AclOperation.DELETE);
        // The state of the topic or cluster is in the way; the request may succeed later.
        case INVALID -> new RemoteException(String.valueOf(e.getMessage()), Kind.FAILED, e);
        case UNKNOWN_TOPIC -> {
          topics.require(topic);
          yield new RemoteException(
              action
                  + ": the node's version cannot do this; upgrade every node, then run"
                  + " 'floe cluster upgrade finalize'",
              Kind.UNSUPPORTED,
              e);
        }
        default -> e;
      };
    }
  }
}
