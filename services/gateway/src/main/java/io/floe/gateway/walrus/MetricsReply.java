package io.floe.gateway.walrus;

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
    Json json = new Json(true).object();
    json.key("running_state").object().key("Ok").nothing().endObject();
    json.key("id").number(self.value());
    json.key("current_term").number(view.term());
    json.key("vote").object();
    leaderId(json, view.term(), votedFor);
    json.key("committed").bool(leader != null).endObject();
    json.key("last_log_index").number(Math.max(lastIndex(self, view), view.commitIndex()));
    json.key("last_applied").object();
    leaderId(json, view.term(), votedFor);
    json.key("index").number(view.commitIndex()).endObject();
    json.key("snapshot").nothing();
    json.key("purged").nothing();
    json.key("state").string(role(self, view));
    json.key("current_leader");
    if (leader == null) {
      json.nothing();
    } else {
      json.number(leader.value());
    }
    json.key("millis_since_quorum_ack").nothing();
    json.key("last_quorum_acked").nothing();
    membership(json, view.members(), metadata);
    heartbeat(json, isLeader ? view.members() : List.of());
    replication(json, view, isLeader ? view.members() : List.of(), votedFor);
    return json.endObject().toString();
  }

  private static void leaderId(Json json, long term, int node) {
    json.key("leader_id").object();
    json.key("term").number(term);
    json.key("node_id").number(node).endObject();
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

  private static void membership(Json json, List<Member> members, MetadataState metadata) {
    json.key("membership_config").object();
    json.key("log_id").nothing();
    json.key("membership").object();
    json.key("configs").array().element().array();
    for (Member member : members) {
      if (member.isVoter()) {
        json.element().number(member.node().value());
      }
    }
    json.endArray().endArray();
    json.key("nodes").object();
    for (Member member : members) {
      NodeRecord record = metadata.node(member.node());
      json.key(member.node().toString()).object();
      json.key("addr").string(record == null ? "" : dataAddress(record)).endObject();
    }
    json.endObject().endObject().endObject();
  }

  /// Of the leader only, as the next.
  private static void heartbeat(Json json, List<Member> members) {
    json.key("heartbeat");
    if (members.isEmpty()) {
      json.nothing();
      return;
    }
    json.object();
    for (Member member : members) {
      json.key(member.node().toString()).nothing();
    }
    json.endObject();
  }

  private static void replication(Json json, ClusterView view, List<Member> members, int leader) {
    json.key("replication");
    if (members.isEmpty()) {
      json.nothing();
      return;
    }
    json.object();
    for (Member member : members) {
      json.key(member.node().toString());
      if (member.lastIndex() < 0) {
        json.nothing();
      } else {
        json.object();
        leaderId(json, view.term(), leader);
        json.key("index").number(member.lastIndex()).endObject();
      }
    }
    json.endObject();
  }

  private static String dataAddress(NodeRecord record) {
    String host = record.dataHost();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + record.dataPort();
  }
}
