package io.floe.actors.node;

import static io.floe.actors.node.TestNode.submit;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.ClusterView;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.DurabilityListener;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.inspect.SegmentInspection;
import io.floe.storage.inspect.SegmentInspection.Report;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three whole nodes in one process, and what tests do with them.
final class ThreeNodes implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  /// More than the messages and mailboxes that any acknowledgement passes on its way.
  private static final int ROUND_TRIPS = 10;

  /// A thread that is not scheduled for a while must not cause a failover. A node that stops takes
  /// leave, so nobody waits for this timeout.
  static final Config PATIENT = ConfigFactory.parseString("floe.replication.peer-timeout = 15 s");

  final TreeMap<Integer, FloeNode> nodes = new TreeMap<>();
  private final List<HostPort> addresses = new ArrayList<>();
  private final List<HostPort> seeds = new ArrayList<>();
  private final Path dir;
  private final @Nullable IntFunction<FloeNode.StoreOpener> stores;

  ThreeNodes(Path dir) {
    this(dir, null);
  }

  private ThreeNodes(Path dir, @Nullable IntFunction<FloeNode.StoreOpener> stores) {
    this.dir = dir;
    this.stores = stores;
  }

  static ThreeNodes start(Path dir, String config) throws IOException {
    return start(new ThreeNodes(dir), config);
  }

  /// @param stores how each node opens its store
  static ThreeNodes start(Path dir, String config, IntFunction<FloeNode.StoreOpener> stores)
      throws IOException {
    return start(new ThreeNodes(dir, stores), config);
  }

  private static ThreeNodes start(ThreeNodes made, String config) throws IOException {
    made.addresses.addAll(FreePorts.addresses(3));
    made.seeds.addAll(made.addresses);
    made.startTogether(List.of(1, 2, 3), config);
    return made;
  }

  /// Starts stopped nodes concurrently, because none is ready without a metadata quorum.
  void startTogether(List<Integer> ids, String config) {
    Map<Integer, CompletableFuture<FloeNode>> starting = new TreeMap<>();
    ids.forEach(id -> starting.put(id, startLater(id, config)));
    starting.forEach((id, node) -> nodes.put(id, node.join()));
  }

  CompletableFuture<FloeNode> startLater(int id, String config) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            NodeSettings settings =
                new NodeSettings(
                    dataDir(id),
                    id,
                    addresses.get(id - 1),
                    seeds,
                    false,
                    new HostPort("127.0.0.1", 9_000 + id),
                    ConfigFactory.parseString(config).withFallback(PATIENT));
            return stores == null
                ? FloeNode.start(settings)
                : FloeNode.start(settings, stores.apply(id));
          } catch (NodeStartException e) {
            throw new CompletionException(e);
          }
        },
        task -> Thread.ofPlatform().start(task));
  }

  void restart(int id, String config) {
    nodes.put(id, startLater(id, config).join());
  }

  Path dataDir(int id) {
    return dataDir(dir, id);
  }

  static Path dataDir(Path dir, int id) {
    return dir.resolve("n" + id);
  }

  /// Stops a node, once all are members of the Pekko cluster, as they are when `floe start` reports
  /// them ready. A node that is still joining cannot leave, and would count as crashed.
  void stop(int id) {
    eventually(() -> nodes.values().stream().allMatch(FloeNode::isMember) ? id : null);
    Objects.requireNonNull(nodes.remove(id)).close();
  }

  /// Nodes that start from now on do not wait for this one to form their Pekko cluster.
  void removeSeed(int id) {
    seeds.remove(addresses.get(id - 1));
  }

  void stopAll() {
    closeAll(nodes.values());
    nodes.clear();
  }

  void wipe(int id) throws IOException {
    List<Path> all;
    try (Stream<Path> files = Files.walk(dataDir(id))) {
      all = files.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : all) {
      Files.delete(file);
    }
  }

  @Override
  public void close() {
    closeAll(nodes.values());
  }

  /// Not in the common pool: Pekko answers the questions that a node asks while it stops there.
  static void closeAll(Collection<FloeNode> nodes) {
    try (var closing = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.forEach(node -> closing.execute(node::close));
    }
  }

  /// Waits until every node knows all three, and all three vote on metadata. Nodes register one
  /// after the other, and may join the metadata quorum as observers.
  void awaitFormed() {
    for (FloeNode node : nodes.values()) {
      eventually(
          () -> node.log().log().metadata().nodes().size() == 3 && voters(node) == 3 ? node : null);
    }
  }

  private static long voters(FloeNode node) {
    return node
        .log()
        .admin()
        .cluster(Caller.ANONYMOUS)
        .toCompletableFuture()
        .join()
        .members()
        .stream()
        .filter(ClusterView.Member::isVoter)
        .count();
  }

  static List<Integer> othersThan(int node) {
    return List.of(node % 3 + 1, (node + 1) % 3 + 1);
  }

  FloeNode node(int id) {
    return Objects.requireNonNull(nodes.get(id));
  }

  FloeNode any() {
    return nodes.firstEntry().getValue();
  }

  /// A topic of one partition.
  PartitionId create(String name, int replicas, Map<String, String> configs) throws Exception {
    assertThat(
            submit(
                any(),
                new MetadataCommand.CreateTopic(
                    new TopicId(UUID.randomUUID()), name, 1, replicas, new TreeMap<>(configs))))
        .isInstanceOf(CommandResult.Applied.class);
    return new PartitionId(TestNode.topic(any(), name).id(), 0);
  }

  /// Also waits until the open segment has all its replicas on every node. A topic that is created
  /// before all nodes are known begins with fewer.
  PartitionId createReplicated(String name, int replicas, Map<String, String> configs)
      throws Exception {
    PartitionId partition = create(name, replicas, configs);
    eventually(() -> isReplicated(partition, replicas) ? partition : null);
    return partition;
  }

  private boolean isReplicated(PartitionId partition, int replicas) {
    return nodes.values().stream()
        .map(node -> node.log().log().metadata().partition(partition))
        .allMatch(record -> record != null && record.last().replicas().size() == replicas);
  }

  PartitionRecord record(PartitionId partition) {
    return Objects.requireNonNull(any().log().log().metadata().partition(partition));
  }

  SegmentRecord last(PartitionId partition) {
    return record(partition).last();
  }

  /// The oldest segment, once it is sealed on so many stores.
  SegmentRecord firstSealed(PartitionId partition, int copies) {
    return eventually(
        () -> {
          SegmentRecord first = record(partition).chain().getFirst();
          return first.state() instanceof SegmentState.Sealed sealed
                  && sealed.replicas().size() >= copies
              ? first
              : null;
        });
  }

  @Nullable PartitionLog leader(PartitionId partition) {
    for (FloeNode node : nodes.values()) {
      PartitionLog log = node.log().log().partition(Caller.ANONYMOUS, partition);
      if (log != null) {
        return log;
      }
    }
    return null;
  }

  /// Appends as an idempotent producer does: again until it is acknowledged.
  long append(PartitionId partition, long producer, int sequence, String value) throws Exception {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < end) {
      PartitionLog log = leader(partition);
      if (log != null
          && TestNode.append(log, TestBatches.of(producer, sequence, value))
                  .get(60, TimeUnit.SECONDS)
              instanceof AppendResult.Acked acked) {
        return acked.baseOffset();
      }
      LockSupport.parkNanos(20_000_000);
    }
    throw new AssertionError("never acknowledged: " + last(partition));
  }

  /// Returns once the followers have answered the writer several times. Acknowledgements share a
  /// lane with those answers, so the writer has by then processed every one that was due.
  static void exchangeWithFollowers(PartitionLog writer) throws Exception {
    for (int i = 0; i < ROUND_TRIPS; i++) {
      var _ = writer.confirmLeadership().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  /// As [#exchangeWithFollowers], between the metadata leader and the other nodes.
  void exchangeWithMetadataLeader() throws Exception {
    for (int i = 0; i < ROUND_TRIPS; i++) {
      for (FloeNode node : nodes.values()) {
        var _ =
            node.log()
                .admin()
                .cluster(Caller.ANONYMOUS)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
      }
    }
  }

  static <T> T eventually(Supplier<@Nullable T> value) {
    return Waits.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(50))
        .until(value::get, Objects::nonNull);
  }

  // ---- files

  /// A node's copy of a segment; null while it has none that can be told.
  @Nullable Report copy(int node, SegmentId segment) {
    try {
      SegmentInspection inspection = new SegmentInspection();
      for (Path file : SegmentInspection.find(dataDir(node).resolve("store"))) {
        Report report = inspection.inspect(file, (batch, bytes) -> {});
        if (report.identity() != null && report.identity().segment().equals(segment)) {
          return report;
        }
      }
    } catch (IOException goneMeanwhile) {
      return null;
    }
    return null;
  }

  /// Keeps a stopped node's journal from repairing damage. The first frame after an opening records
  /// that the files are complete, and an append to a throwaway segment causes that frame.
  void ageJournal(int node) throws IOException {
    SegmentId id = new SegmentId(1L << 40);
    ByteBuffer batch = TestBatches.of("throwaway");
    try (SegmentStore store =
        SegmentStores.open(StoreSettings.of(StoreConfig.storeIn(dataDir(node))))) {
      SegmentSpec spec =
          new SegmentSpec(id, new PartitionId(new TopicId(UUID.randomUUID()), 0), 0, 0, false);
      OpenSegment segment = store.open(spec, new byte[0], new Unheard());
      eventually(() -> segment.reserve(batch.remaining()) == OpenSegment.Space.READY ? id : null);
      segment.append(batch, 0);
      eventually(() -> segment.durableEnd() > 0 ? id : null);
      store.delete(id).toCompletableFuture().join();
    } catch (StoreException e) {
      throw new IOException(e);
    }
  }

  private static final class Unheard implements DurabilityListener {
    @Override
    public void onDurable(long endOffset) {}

    @Override
    public void onSpace() {}

    @Override
    public void onFailed(StoreException cause) {}
  }

  /// Changes one bit of a record.
  void flip(int node, SegmentId segment) throws IOException {
    if (!nodes.containsKey(node)) {
      ageJournal(node);
    }
    Path file = eventually(() -> copy(node, segment)).file();
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, 80);
      one.put(0, (byte) (one.get(0) ^ 4));
      channel.write(one.flip(), 80);
      channel.force(true);
    }
  }

  /// Whether two nodes have the same bytes of a sealed segment, and both are sound.
  boolean areEqual(int one, int other, SegmentId segment) {
    Report left = copy(one, segment);
    Report right = copy(other, segment);
    try {
      return left != null
          && right != null
          && left.isSound()
          && right.isSound()
          && left.endOffset() == right.endOffset()
          && left.sizeBytes() == right.sizeBytes()
          && head(left).equals(head(right));
    } catch (IOException goneMeanwhile) {
      return false;
    }
  }

  private static ByteBuffer head(Report report) throws IOException {
    byte[] bytes = Files.readAllBytes(report.file());
    return ByteBuffer.wrap(bytes, 0, (int) Math.min(bytes.length, report.sizeBytes()));
  }
}
