package io.floe.gateway.kafka.protocol;

import io.floe.api.admin.Admin;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.health.FindingSource;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.MetadataView;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Names a replica in its own [rack][ClientRack] as a producer's leader for the partitions of
/// `floe.transit=store` topics. That node relays its batches to the writer.
///
/// A relay serves only Produce. A client that sends it other requests for a leader would wait for
/// ever, so each node that gets one names the true leaders to that client from then on.
///
/// Thread-safety: any thread.
public final class NearbyLeaders implements FindingSource {
  private static final Logger LOG = LoggerFactory.getLogger(NearbyLeaders.class);
  private static final int CLIENTS_MAX = 1_000;

  /// Twice the interval at which clients refresh their metadata by default.
  private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final Set<ApiKeys> FOR_LEADERS =
      EnumSet.of(
          ApiKeys.FETCH,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.OFFSET_FOR_LEADER_EPOCH,
          ApiKeys.SHARE_FETCH,
          ApiKeys.DELETE_RECORDS,
          ApiKeys.DESCRIBE_PRODUCERS,
          ApiKeys.WRITE_TXN_MARKERS);

  /// Why a tag has no effect.
  private enum Problem {
    UNKNOWN_RACK(
        "a client id has a floe.rack that is malformed, or that no node has",
        "end the producer's client.id with ,floe.rack= and the floe.node.rack of a node"),
    NOT_A_PRODUCER(
        "a client id with floe.rack is used for more than producing",
        "keep the tag for producers alone, and give consumers client.rack");

    final String what;
    final String advice;

    Problem(String what, String advice) {
      this.what = what;
      this.advice = advice;
    }
  }

  private record Client(String principal, int idHash, Problem problem) {
    Client(Call<?> call, Problem problem) {
      this(call.caller().principal().toString(), call.context().clientId().hashCode(), problem);
    }
  }

  private final MetadataView log;
  private final Admin admin;

  /// When each was last seen, oldest first. Guarded by this.
  private final SequencedMap<Client, Long> seenNanos = new LinkedHashMap<>();

  private long loggedNanos = System.nanoTime() - REMEMBERED_NANOS;

  public NearbyLeaders(MetadataView log, Admin admin) {
    this.log = log;
    this.admin = admin;
  }

  /// Sees every request.
  public void observe(Call<?> call) {
    ApiKeys api = call.request().apiKey();
    boolean isForLeader = FOR_LEADERS.contains(api);
    String rack = isForLeader || api == ApiKeys.METADATA ? ClientRack.of(call) : null;
    if (rack == null) {
      return;
    }
    if (isForLeader) {
      remember(call, Problem.NOT_A_PRODUCER);
    } else if (log.metadata().nodes().stream().noneMatch(node -> rack.equals(node.rack()))) {
      remember(call, Problem.UNKNOWN_RACK);
    }
  }

  private synchronized void remember(Call<?> call, Problem problem) {
    long now = System.nanoTime();
    boolean isNew = seenNanos.putLast(new Client(call, problem), now) == null;
    if (seenNanos.size() > CLIENTS_MAX) {
      seenNanos.pollFirstEntry();
    }
    if (isNew && now - loggedNanos >= TimeUnit.SECONDS.toNanos(1)) {
      loggedNanos = now;
      LOG.atWarn()
          .addKeyValue("client", LimitRefusals.printable(call.context().clientId()))
          .addKeyValue("peer", call.exchange().connectionId())
          .log(problem.what);
    }
  }

  private void expire() {
    long now = System.nanoTime();
    while (!seenNanos.isEmpty() && now - seenNanos.firstEntry().getValue() > REMEMBERED_NANOS) {
      seenNanos.pollFirstEntry();
    }
  }

  private synchronized boolean isPureProducer(Call<?> call) {
    expire();
    return !seenNanos.containsKey(new Client(call, Problem.NOT_A_PRODUCER));
  }

  /// The node to name to this client in place of a partition's writer.
  public NodeRecord of(
      Call<?> call,
      MetadataState state,
      TopicRecord topic,
      PartitionRecord partition,
      NodeRecord writer) {
    String rack = topic.hasStoreTransit() ? ClientRack.of(call) : null;
    if (rack == null || !writer.isOutsideRack(rack) || !isPureProducer(call)) {
      return writer;
    }
    // A replica that lags may be cut off from the writer.
    for (int id :
        Topology.Replicas.of(call.caller(), log, admin, state, topic, partition).inSync()) {
      NodeRecord node = state.node(new NodeId(id));
      if (node != null && rack.equals(node.rack()) && node.hasListener(call.listener())) {
        return node;
      }
    }
    return writer;
  }

  /// As for limits, a client cannot change the verdict of `floe doctor`, and only the log names it.
  @Override
  public synchronized List<Finding> findings() {
    expire();
    return seenNanos.keySet().stream()
        .map(Client::problem)
        .distinct()
        .sorted()
        .map(
            problem ->
                new Finding(
                    ClusterHealth.Severity.INFO,
                    "CLIENT_RACK_IGNORED",
                    List.of(),
                    0,
                    List.of(),
                    problem.what + "; the node's log names it",
                    problem.advice))
        .toList();
  }
}
