package io.floe.gateway.kafka.silence;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.kafka.silence.core.ClientState;
import io.floe.gateway.kafka.silence.core.Loss;
import io.floe.gateway.kafka.silence.core.LossTracker;
import io.floe.gateway.network.ConnectionWatch;
import io.floe.gateway.network.Exchange;
import io.floe.gateway.settings.ListenerSettings;
import io.floe.gateway.settings.SilentNodeAction;
import io.floe.model.NodeId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.NodeRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [LossTracker] of a node, and a [ClientState] for each connection of the listeners that
/// have a `silent-node-action`.
///
/// Thread-safety: a method that takes a call runs on that call's network thread. Source: ADR 77.
public final class SilentNodes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SilentNodes.class);

  /// Liveness changes without a change of the metadata.
  private static final Pace CHECKS = Pace.every(Duration.ofMillis(50));

  private static final Set<ApiKeys> FOR_ANY_NODE =
      EnumSet.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.METADATA,
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.INIT_PRODUCER_ID);

  private final MetadataView log;
  private final Map<String, SilentNodeAction> actions = new HashMap<>();
  private final LossTracker tracker;
  private final @Nullable Job checks;
  private volatile @Nullable Loss loss;

  private final class Watch implements ConnectionWatch {
    final ClientState client;

    Watch(ClientState client) {
      this.client = client;
    }

    @Override
    public boolean isToBeClosed(long nowNanos, boolean isIdle) {
      return client.onTick(loss, isIdle, nowNanos);
    }
  }

  public SilentNodes(MetadataView log, List<ListenerSettings> listeners, Jobs jobs) {
    this.log = log;
    tracker = new LossTracker(log.nodeId());
    for (ListenerSettings listener : listeners) {
      if (listener.silentNodeAction() != SilentNodeAction.NONE) {
        actions.put(listener.name(), listener.silentNodeAction());
      }
    }
    checks = actions.isEmpty() ? null : jobs.repeat("kafka-silent-nodes", CHECKS, this::check);
  }

  private synchronized void check() {
    List<NodeRecord> nodes = Topology.listeners(log.metadata());
    List<NodeId> serving = new ArrayList<>(nodes.size());
    List<NodeId> silent = new ArrayList<>(0);
    for (NodeRecord node : nodes) {
      if (log.isServing(node.id())) {
        serving.add(node.id());
      } else if (log.isSilent(node.id())) {
        silent.add(node.id());
      }
    }
    Loss now = tracker.step(new LossTracker.View(serving, silent, nodes.size()), System.nanoTime());
    if (now != null && !now.equals(loss)) {
      LOG.atInfo()
          .addKeyValue("peer", now.node())
          .log("a node is silent: prompting Kafka clients to leave it (silent-node-action)");
    }
    loss = now;
  }

  /// Learns from a request, before its handler runs.
  public void observe(Call<?> call) {
    SilentNodeAction action = actions.get(call.listener());
    if (action == null) {
      return;
    }
    Exchange exchange = call.exchange();
    ClientState client = clientOf(call);
    if (client == null) {
      boolean maySignal = action == SilentNodeAction.REBOOTSTRAP;
      client = new ClientState(maySignal, loss, exchange.receivedNanos());
      exchange.watch(new Watch(client));
    }
    client.onRequest(
        call.context().correlationId(),
        FOR_ANY_NODE.contains(call.request().apiKey()),
        exchange.receivedNanos());
    switch (call.request()) {
      case ApiVersionsRequest r -> client.onSoftware(r.data().clientSoftwareName());
      case InitProducerIdRequest _ -> client.onInitProducerId();
      default -> {}
    }
  }

  /// Whether the request is to be refused, so that its producer asks for metadata.
  public boolean promptsProducer(Call<ProduceRequest> call) {
    ClientState client = clientOf(call);
    return client != null
        && client.onProduce(
            call.version(), isIdempotent(call.request()), loss, call.exchange().receivedNanos());
  }

  /// Whether the fetch is to be refused, so that its consumer asks for metadata.
  public boolean promptsConsumer(Call<FetchRequest> call) {
    ClientState client = clientOf(call);
    return client != null && client.onFetch(call.version(), loss, call.exchange().receivedNanos());
  }

  /// Whether a response tells its client to rebootstrap. Call it after building the response.
  public boolean signals(Call<MetadataRequest> call) {
    ClientState client = clientOf(call);
    if (client == null) {
      return false;
    }
    // The response may already omit a node whose loss the job has not seen yet.
    check();
    return client.onMetadataResponse(call.version(), loss);
  }

  private static @Nullable ClientState clientOf(Call<?> call) {
    return call.exchange().watch() instanceof Watch watch ? watch.client : null;
  }

  /// The first batch tells, because idempotence is a setting of the whole producer. The batch has
  /// not been validated yet.
  private static boolean isIdempotent(ProduceRequest request) {
    if (request.acks() == 0) {
      return false;
    }
    for (var topic : request.data().topicData()) {
      if (!topic.partitionData().isEmpty()
          && topic.partitionData().getFirst().records() instanceof MemoryRecords records) {
        ByteBuffer batch = records.buffer();
        return batch.remaining() >= BatchHeader.PRODUCER_ID + Long.BYTES
            && batch.getLong(batch.position() + BatchHeader.PRODUCER_ID) >= 0;
      }
    }
    return false;
  }

  @Override
  public void close() {
    if (checks != null) {
      checks.close();
    }
  }
}
