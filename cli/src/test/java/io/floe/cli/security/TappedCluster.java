package io.floe.cli.security;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeStartException;
import io.floe.api.Caller;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.server.Server;
import io.floe.server.ServerSettings;
import io.floe.testcluster.InProcessCluster;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Nodes in this process that reach each other only through [Tap]s.
final class TappedCluster extends InProcessCluster {
  static final String HOST = "127.0.0.1";

  /// [FreePorts] holds the UDP port of each number on [#HOST].
  private static final String DATA_HOST = "127.0.0.2";

  final List<HostPort> seeds = new ArrayList<>();
  private final List<Tap> clusterTaps = new ArrayList<>();
  private final List<Tap> dataTaps = new ArrayList<>();

  /// Returns when the cluster has formed.
  ///
  /// @param settings of the node with an id
  TappedCluster(int size, IntFunction<Config> settings) throws IOException {
    super(size, (id, _) -> settings.apply(id));
    for (HostPort address : addresses()) {
      clusterTaps.add(Tap.tcp(address.port()));
      dataTaps.add(Tap.udp(new InetSocketAddress(DATA_HOST, address.port())));
      seeds.add(new HostPort(HOST, clusterTaps.getLast().port()));
    }
    form();
  }

  @Override
  protected Server launch(int id, ServerSettings direct) throws NodeStartException, IOException {
    Config advertised =
        ConfigFactory.parseMap(
            Map.of(
                "floe.cluster.advertised-port",
                clusterTaps.get(id - 1).port(),
                "floe.replication.advertised-host",
                HOST,
                "floe.replication.advertised-port",
                dataTaps.get(id - 1).port()));
    return super.launch(
        id,
        new ServerSettings(
            direct.dataDir(),
            id,
            direct.cluster(),
            seeds,
            false,
            new HostPort(DATA_HOST, direct.cluster().port()),
            false,
            advertised.withFallback(direct.config())));
  }

  List<Server> servers() {
    return running().stream().map(this::server).toList();
  }

  static void await(String what, BooleanSupplier condition) {
    Waits.await().alias(what).atMost(Duration.ofMinutes(2)).until(condition::getAsBoolean);
  }

  /// Has a replica on every node, and a leader on each.
  List<PartitionId> createTopic(String name) {
    int size = running().size();
    Log log = server(1).api().log();
    await(
        "the topic " + name,
        () -> {
          // The outcome is unknown while the nodes elect a leader.
          server(1)
              .api()
              .admin()
              .createTopic(Caller.MEMBER, TopicSpec.of(name, size, size, Map.of()), false)
              .handle((_, _) -> true)
              .toCompletableFuture()
              .join();
          return log.metadata().topic(name) != null;
        });
    List<PartitionId> partitions = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      partitions.add(new PartitionId(log.metadata().topic(name).id(), i));
    }
    return partitions;
  }

  private @Nullable PartitionLog leader(PartitionId partition) {
    return servers().stream()
        .map(node -> node.api().log().partition(Caller.MEMBER, partition))
        .filter(Objects::nonNull)
        .findAny()
        .orElse(null);
  }

  /// The record's offset; -1 if it was not acknowledged.
  long append(PartitionId partition, String value) {
    PartitionLog leader = leader(partition);
    if (leader == null) {
      return -1;
    }
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1)
            .append(System.currentTimeMillis(), null, StandardCharsets.UTF_8.encode(value))
            .build();
    var valid =
        (BatchValidation.Valid)
            BatchValidation.check(batch, 0, 1 << 20, BatchValidation.Origin.CLIENT);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    leader.append(batch, valid.info(), result::complete);
    return result.join() instanceof AppendResult.Acked acked ? acked.baseOffset() : -1;
  }

  /// Null if the record cannot be read at the moment.
  @Nullable String read(PartitionId partition, long offset) {
    PartitionLog leader = leader(partition);
    if (leader == null || !(leader.read(offset, 1).join() instanceof LogRead.Batches batches)) {
      return null;
    }
    try (var slice = batches.slice()) {
      ByteBuffer bytes = slice.asBuffer();
      RecordCursor record = new BatchReader(1 << 20).open(bytes, bytes.position());
      return record.next() ? StandardCharsets.UTF_8.decode(record.value()).toString() : null;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  String clusterTraffic() {
    return clusterTaps.stream().map(Tap::recorded).collect(Collectors.joining());
  }

  String dataTraffic() {
    return dataTaps.stream().map(Tap::recorded).collect(Collectors.joining());
  }

  @Override
  public void close() {
    super.close();
    try {
      for (int i = 0; i < clusterTaps.size(); i++) {
        clusterTaps.get(i).close();
        dataTaps.get(i).close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
