package io.floe.gateway.walrus;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.ClusterView.Member;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.List;

/// The JSON of `METRICS`: the metadata group in the shape of openraft's `RaftMetrics`, its keys in
/// their order. What Floe does not know is null, where openraft allows null.
final class MetricsReply {
  private MetricsReply() {}

  static String of(NodeId self, ClusterView view, MetadataState metadata) {
    NodeId leader = view.leader();
    boolean isLeader = self.equals(leader);
    int votedFor = leader == null ? self.value() : leader.value();
    ObjectNode json = Json.object();
    json.putObject("running_state").putNull("Ok");
    json.put("id", self.value());
    json.put("current_term", view.term());
    withLeaderId(json.putObject("vote"), view.term(), votedFor).put("committed", leader != null);
    json.put("last_log_index", Math.max(lastIndex(self, view), view.commitIndex()));
    withLeaderId(json.putObject("last_applied"), view.term(), votedFor)
        .put("index", view.commitIndex());
    json.putNull("snapshot");
    json.putNull("purged");
    json.put("state", role(self, view));
    json.put("current_leader", leader == null ? null : Integer.valueOf(leader.value()));
    json.putNull("millis_since_quorum_ack");
    json.putNull("last_quorum_acked");
    membership(json.putObject("membership_config"), view.members(), metadata);
    if (isLeader && !view.members().isEmpty()) {
      ObjectNode heartbeat = json.putObject("heartbeat");
      view.members().forEach(member -> heartbeat.putNull(member.node().toString()));
      replication(json.putObject("replication"), view, votedFor);
    } else {
      json.putNull("heartbeat");
      json.putNull("replication");
    }
    return Json.pretty(json);
  }

  private static ObjectNode withLeaderId(ObjectNode json, long term, int node) {
    json.putObject("leader_id").put("term", term).put("node_id", node);
    return json;
  }

  private static long lastIndex(NodeId self, ClusterView view) {
    return view.members().stream()
        .filter(member -> member.node().equals(self))
        .mapToLong(Member::lastIndex)
        .findFirst()
        .orElse(-1);
  }

  private static String role(NodeId self, ClusterView view) {
    if (self.equals(view.leader())) {
      return "Leader";
    }
    boolean isVoter =
        view.members().stream().anyMatch(member -> member.node().equals(self) && member.isVoter());
    return isVoter ? "Follower" : "Learner";
  }

  private static void membership(ObjectNode config, List<Member> members, MetadataState metadata) {
    ObjectNode membership = config.putNull("log_id").putObject("membership");
    ArrayNode voters = membership.putArray("configs").addArray();
    ObjectNode nodes = membership.putObject("nodes");
    for (Member member : members) {
      if (member.isVoter()) {
        voters.add(member.node().value());
      }
      NodeRecord record = metadata.node(member.node());
      nodes
          .putObject(member.node().toString())
          .put("addr", record == null ? "" : dataAddress(record));
    }
  }

  private static void replication(ObjectNode json, ClusterView view, int leader) {
    for (Member member : view.members()) {
      String node = member.node().toString();
      if (member.lastIndex() < 0) {
        json.putNull(node);
      } else {
        withLeaderId(json.putObject(node), view.term(), leader).put("index", member.lastIndex());
      }
    }
  }

  private static String dataAddress(NodeRecord record) {
    String host = record.dataHost();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + record.dataPort();
  }
}
