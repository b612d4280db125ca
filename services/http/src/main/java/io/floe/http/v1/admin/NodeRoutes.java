package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.actors.node.HostPort;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterView;
import io.floe.api.log.MetadataView;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeLoad;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The nodes: their state, draining, and their part in the metadata quorum.
final class NodeRoutes {
  private static final String NODE = "/v1/nodes/{node}";

  private NodeRoutes() {}

  record Node(
      int id,
      boolean live,
      @Nullable String rack,
      List<Listener> kafkaListeners,
      @Nullable String nativeAddress,
      @Nullable String dataAddress,
      @Nullable String role,
      @Nullable Long metadataLagEntries,
      boolean draining,
      boolean drained,
      boolean safeToStop,
      int leaders,
      int openReplicas,
      int sealedReplicas) {}

  record Listener(String name, String address) {}

  static List<Route> all() {
    return List.of(
        Route.of("GET", "/v1/nodes", Rule.cluster(DESCRIBE), NodeRoutes::list, "after", "limit"),
        Route.of("GET", NODE, Rule.cluster(DESCRIBE), NodeRoutes::get),
        Route.of(
            "DELETE",
            NODE,
            Rule.cluster(ALTER),
            call -> change(call, ClusterChange.REMOVE_NODE, "removed from the cluster permanently"),
            "dryRun"),
        Route.of(
            "PUT", NODE + "/drain", Rule.cluster(ALTER), call -> setDraining(call, true), "dryRun"),
        Route.of(
            "DELETE",
            NODE + "/drain",
            Rule.cluster(ALTER),
            call -> setDraining(call, false),
            "dryRun"),
        Route.of(
            "PUT",
            NODE + "/voter",
            Rule.cluster(ALTER),
            call -> change(call, ClusterChange.ADD_VOTER, "a voter"),
            "dryRun"),
        Route.of(
            "PUT",
            NODE + "/leadership",
            Rule.cluster(ALTER),
            call -> change(call, ClusterChange.TRANSFER_LEADERSHIP, "the metadata leader"),
            "dryRun"));
  }

  private static ApiResponse list(Call call) {
    Survey survey = Survey.of(call);
    return ApiResponse.ok(
        Page.byNumber(call, survey.ids(), id -> (long) id.value()).map(survey::describe));
  }

  private static ApiResponse get(Call call) {
    return ApiResponse.ok(Survey.of(call).describe(knownNode(call)));
  }

  /// A member of the quorum that never registered, or whose removal stopped halfway, counts too.
  private static NodeId knownNode(Call call) {
    NodeId id = new NodeId((int) call.pathNumber("node", 0, Integer.MAX_VALUE));
    if (call.metadata().node(id) == null && member(ClusterRoutes.quorum(call).join(), id) == null) {
      throw Problem.unknown("node", id);
    }
    return id;
  }

  private static ClusterView.@Nullable Member member(@Nullable ClusterView quorum, NodeId id) {
    return quorum == null
        ? null
        : quorum.members().stream()
            .filter(member -> member.node().equals(id))
            .findAny()
            .orElse(null);
  }

  private static ApiResponse change(Call call, ClusterChange change, String effect) {
    call.requireNoBody();
    NodeId node = knownNode(call);
    return Change.of(
        call,
        call.admin().changeCluster(call.caller(), change, node, call.isDryRun()),
        "node " + node,
        effect);
  }

  private static ApiResponse setDraining(Call call, boolean isDraining) {
    call.requireNoBody();
    NodeId node = call.registeredNode();
    NodeLoad load = call.metadata().load(node);
    return Change.of(
        call,
        call.admin().setDraining(call.caller(), node, isDraining, call.isDryRun()),
        "node " + node,
        isDraining
            ? "draining, with "
                + Values.counted(load.leaders(), "leader")
                + " and "
                + Values.counted(load.openCopies() + load.sealedCopies(), "replica")
                + " on it"
            : "available for leaders and replicas");
  }

  /// What the answering node knows of all nodes.
  private record Survey(
      MetadataView log, MetadataState state, @Nullable ClusterView quorum, ClusterHealth health) {

    static Survey of(Call call) {
      var quorum = ClusterRoutes.quorum(call);
      ClusterHealth health = Await.read(call.admin().health(call.caller()));
      return new Survey(call.node().log(), call.metadata(), quorum.join(), health);
    }

    Set<NodeId> ids() {
      Set<NodeId> ids = new TreeSet<>();
      state.nodes().forEach(node -> ids.add(node.id()));
      if (quorum != null) {
        quorum.members().forEach(member -> ids.add(member.node()));
      }
      return ids;
    }

    Node describe(NodeId id) {
      NodeRecord node = state.node(id);
      NodeLoad load = state.load(id);
      return new Node(
          id.value(),
          log.isLive(id),
          node == null ? null : node.rack(),
          node == null ? List.of() : node.kafkaEndpoints().stream().map(Survey::listener).toList(),
          log.nativeAddress(id),
          node == null || node.dataPort() == 0
              ? null
              : new HostPort(node.dataHost(), node.dataPort()).toString(),
          role(id),
          metadataLag(id),
          node != null && node.isDraining(),
          health.findings().stream()
              .anyMatch(
                  finding -> finding.kind().equals("DRAINED") && finding.nodes().contains(id)),
          health.safeToStop().contains(id),
          load.leaders(),
          load.openCopies(),
          load.sealedCopies());
    }

    private static Listener listener(KafkaEndpoint endpoint) {
      return new Listener(
          endpoint.listener(), new HostPort(endpoint.host(), endpoint.port()).toString());
    }

    private @Nullable String role(NodeId id) {
      ClusterView.Member member = member(quorum, id);
      if (quorum == null || member == null) {
        return null;
      }
      return id.equals(quorum.leader()) ? "leader" : member.isVoter() ? "voter" : "observer";
    }

    private @Nullable Long metadataLag(NodeId id) {
      ClusterView.Member member = member(quorum, id);
      return quorum == null || member == null || member.lastIndex() < 0
          ? null
          : Math.max(0, quorum.commitIndex() - member.lastIndex());
    }
  }
}
