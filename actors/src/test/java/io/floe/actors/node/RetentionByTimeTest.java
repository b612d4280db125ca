package io.floe.actors.node;

import static io.floe.actors.node.TestNode.acked;
import static io.floe.actors.node.TestNode.append;
import static io.floe.actors.node.TestNode.createTopic;
import static io.floe.actors.node.TestNode.partition;
import static io.floe.actors.node.TestNode.topic;
import static io.floe.actors.node.ThreeNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentStore;
import io.floe.storage.engine.SegmentStores;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Retention of records whose timestamps or batch headers mislead, on one node with a real store.
/// The tests append past admission, so batches are stored as earlier versions stored them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RetentionByTimeTest {
  private static final long HOUR = 3_600_000;
  private static final long NOW = System.currentTimeMillis();
  private static final long OLD = NOW - 2 * HOUR;

  /// Segments whose lookups fail as if a native library were missing.
  private final Set<SegmentId> failing = ConcurrentHashMap.newKeySet();

  private FloeNode node;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    node =
        FloeNode.start(
            TestNode.settings(dir, "floe.retention.check-interval = 50 ms"),
            settings -> withFailingLookups(SegmentStores.open(settings)));
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private SegmentStore withFailingLookups(SegmentStore store) {
    SegmentReads reads =
        proxy(
            SegmentReads.class,
            (_, method, arguments) -> {
              if (method.getName().equals("maxTimestamp") && failing.contains(arguments[0])) {
                throw new UnsatisfiedLinkError("for the test");
              }
              return invoke(store.reads(), method, arguments);
            });
    return proxy(
        SegmentStore.class,
        (_, method, arguments) ->
            method.getName().equals("reads") ? reads : invoke(store, method, arguments));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object invoke(Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static ByteBuffer batch(long headerTimestamp, int valueBytes, long... timestamps) {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 1 << 20);
    for (long timestamp : timestamps) {
      builder.append(timestamp, null, ByteBuffer.allocate(valueBytes));
    }
    ByteBuffer batch = builder.build();
    BatchHeader.setMaxTimestamp(batch, 0, headerTimestamp);
    return batch;
  }

  private String newTopic(long retentionMillis) throws Exception {
    String name = UUID.randomUUID().toString();
    createTopic(node, name, 1, Map.of("retention.ms", String.valueOf(retentionMillis)));
    return name;
  }

  private static void awaitLogStart(PartitionLog partition, long offset) {
    eventually(() -> partition.logStartOffset() == offset ? true : null);
  }

  /// Returns once a retention check has begun and finished since the call.
  private void awaitRetentionCheck() throws Exception {
    PartitionLog canary = partition(node, newTopic(HOUR), 0);
    acked(append(canary, batch(OLD, 1, OLD)));
    awaitLogStart(canary, 1);
  }

  private void assertKept(ByteBuffer misleading) throws Exception {
    String name = newTopic(-1);
    PartitionLog partition = partition(node, name, 0);
    acked(append(partition, misleading));
    // More than the store samples at the end of a segment, so only a full read finds the above.
    for (int i = 0; i < 3; i++) {
      acked(append(partition, batch(OLD, 300_000, OLD)));
    }
    TestNode.submit(
        node,
        new MetadataCommand.AlterTopicConfigs(
            topic(node, name).id(),
            -1,
            List.of(new MetadataCommand.ConfigChange("retention.ms", String.valueOf(HOUR)))));
    eventually(() -> topic(node, name).partitions().get(0).last().baseOffset() > 0 ? true : null);
    awaitRetentionCheck();
    assertThat(partition.logStartOffset()).isZero();
  }

  @Test
  void keepsFreshRecordsUnderAHeaderWithoutTimestamp() throws Exception {
    assertKept(batch(-1, 1, NOW));
  }

  @Test
  void keepsFreshRecordsUnderAHeaderWithTheLastRecordsTimestamp() throws Exception {
    assertKept(batch(OLD, 1, OLD, NOW, OLD));
  }

  @Test
  void keepsFreshRecordsWithoutTimestampBesideOldRecords() throws Exception {
    assertKept(batch(OLD, 1, -1, OLD));
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, Long.MIN_VALUE, 1_800_000_000_000_000L, Long.MAX_VALUE})
  void expiresRecordsWithoutAPlausibleTimestampByTheirWriteTime(long timestamp) throws Exception {
    PartitionLog partition = partition(node, newTopic(100), 0);
    acked(append(partition, batch(timestamp, 1, timestamp)));
    awaitLogStart(partition, 1);
  }

  @Test
  void aFailureInOneTopicDoesNotStopAnothersRetention() throws Exception {
    String name = newTopic(HOUR);
    PartitionLog broken = partition(node, name, 0);
    failing.add(topic(node, name).partitions().get(0).last().id());
    acked(append(broken, batch(OLD, 1, OLD)));
    awaitRetentionCheck();
    assertThat(broken.logStartOffset()).isZero();
    failing.clear();
    awaitLogStart(broken, 1);
  }
}
