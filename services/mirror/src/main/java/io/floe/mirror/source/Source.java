package io.floe.mirror.source;

import io.floe.adminclient.ClientSettings;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.adminclient.SegmentAdmin;
import io.floe.api.mirror.MirrorException;
import io.floe.mirror.core.AclPlan;
import io.floe.mirror.core.SettingsPlan;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicConfigs;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// A connection to a source cluster's admin API.
///
/// Thread-safety: any thread; every method blocks. Errors: [MirrorException].
public final class Source implements Closeable {
  private static final int TIMEOUT_MILLIS = 10_000;

  /// For a client that does not keep its own timeout, as when its thread is stuck in a login.
  private static final long DEADLINE_MILLIS = 6L * TIMEOUT_MILLIS;

  private final Admin admin;
  private final Map<String, Object> settings;
  private final List<Runnable> onClose = new ArrayList<>();
  private boolean isClosed;

  /// For what only Floe reports. Opened when it is first needed.
  private @Nullable ClusterConnection floe;

  /// A topic as the source describes it.
  ///
  /// @param id zero if the source has no topic ids
  public record Topic(UUID id, int partitions, boolean isReadable) {}

  /// An offset at the source.
  ///
  /// @param leaderEpoch -1 if the source does not tell
  public record Position(long offset, int leaderEpoch) {}

  /// What is known of some topics. One that does not exist is in neither map.
  public record Found<T>(SortedMap<String, T> values, SortedMap<String, String> failures) {}

  /// Which offset of a partition is asked for.
  public enum Bound {
    START,
    STABLE_END,
    END
  }

  private Source(Admin admin, Map<String, Object> settings) {
    this.admin = admin;
    this.settings = settings;
  }

  static Source open(Map<String, Object> settings) {
    try {
      return new Source(Admin.create(withTimeouts(settings)), settings);
    } catch (KafkaException e) {
      throw unusable("connect to the source", "", e);
    }
  }

  private static Map<String, Object> withTimeouts(Map<String, Object> settings) {
    Map<String, Object> own = new HashMap<>(settings);
    own.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS);
    own.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MILLIS / 2);
    return own;
  }

  private synchronized SegmentAdmin segments() {
    if (isClosed) {
      throw new MirrorException(MirrorException.Reason.UNAVAILABLE, "the connection is closed");
    }
    if (floe == null) {
      floe = ClusterConnection.of(withTimeouts(settings));
    }
    return floe.segments();
  }

  /// For another client of the same source.
  public Map<String, Object> clientSettings() {
    return new HashMap<>(settings);
  }

  public SourceGroups groups() {
    return new SourceGroups(admin);
  }

  public SourceShareGroups shareGroups() {
    return new SourceShareGroups(admin);
  }

  public String clusterId() {
    return Objects.toString(
        await("connect to the source", "", admin.describeCluster().clusterId()), "");
  }

  /// Only those that the user may describe.
  public List<String> topicNames(Predicate<String> filter) {
    return await("list the source's topics", "", admin.listTopics().names()).stream()
        .filter(filter)
        .sorted()
        .toList();
  }

  public Found<Topic> describe(Collection<String> names) {
    DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    return each(
        admin.describeTopics(names, options).topicNameValues(),
        name -> name,
        "Describe",
        Source::topic);
  }

  private static Topic topic(TopicDescription found) {
    Set<AclOperation> rights = found.authorizedOperations();
    Uuid id = Objects.requireNonNullElse(found.topicId(), Uuid.ZERO_UUID);
    return new Topic(
        new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()),
        found.partitions().size(),
        rights == null || rights.contains(AclOperation.READ));
  }

  public Found<SortedMap<String, SettingsPlan.Setting>> settings(Collection<String> topics) {
    List<ConfigResource> resources =
        topics.stream().map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name)).toList();
    return each(
        admin.describeConfigs(resources).values(),
        ConfigResource::name,
        "DescribeConfigs",
        Source::values);
  }

  private static SortedMap<String, SettingsPlan.Setting> values(Config config) {
    SortedMap<String, SettingsPlan.Setting> values = new TreeMap<>();
    for (ConfigEntry entry : config.entries()) {
      boolean isOwn = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
      if (entry.value() != null) {
        values.put(entry.name(), new SettingsPlan.Setting(entry.value(), isOwn));
      }
    }
    return values;
  }

  private static <K, V, T> Found<T> each(
      Map<K, KafkaFuture<V>> futures,
      Function<K, String> name,
      String right,
      Function<V, T> convert) {
    Found<T> found = new Found<>(new TreeMap<>(), new TreeMap<>());
    futures.forEach(
        (key, future) -> {
          String topic = name.apply(key);
          try {
            found.values().put(topic, convert.apply(get(future)));
          } catch (UnknownTopicOrPartitionException _) {
            // It is in neither map.
          } catch (KafkaException e) {
            found
                .failures()
                .put(
                    topic,
                    unusable("read topic " + topic + " at the source", right + " on it", e)
                        .getMessage());
          }
        });
    return found;
  }

  /// By topic, one for each partition. A topic with a partition that did not answer is missing.
  ///
  /// @param partitions the number of each topic's
  public Map<String, List<Position>> offsets(Map<String, Integer> partitions, Bound bound) {
    Map<TopicPartition, OffsetSpec> query = new HashMap<>();
    OffsetSpec spec = bound == Bound.START ? OffsetSpec.earliest() : OffsetSpec.latest();
    partitions.forEach(
        (topic, count) ->
            IntStream.range(0, count)
                .forEach(index -> query.put(new TopicPartition(topic, index), spec)));
    IsolationLevel isolation =
        bound == Bound.STABLE_END ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    ListOffsetsResult result = admin.listOffsets(query, new ListOffsetsOptions(isolation));
    Map<String, List<Position>> found = new HashMap<>();
    partitions.forEach(
        (topic, count) -> {
          try {
            List<Position> positions = new ArrayList<>();
            for (int index = 0; index < count; index++) {
              ListOffsetsResultInfo info =
                  get(result.partitionResult(new TopicPartition(topic, index)));
              positions.add(new Position(info.offset(), info.leaderEpoch().orElse(-1)));
            }
            if (positions.stream().allMatch(position -> position.offset() >= 0)) {
              found.put(topic, positions);
            }
          } catch (KafkaException _) {
            // The caller reports the missing topic.
          }
        });
    return found;
  }

  /// Whether the settings are those of a topic in Floe.
  public static boolean isFloe(Map<String, SettingsPlan.Setting> settings) {
    return settings.containsKey(TopicConfigs.FLOE_DURABILITY.name());
  }

  /// Whether a topic with these settings can end with offsets for which a fetch returns nothing,
  /// and nothing else explains such a response. Floe covers those offsets itself.
  public static boolean mayLackBatches(Map<String, SettingsPlan.Setting> settings) {
    SettingsPlan.Setting policy = settings.get(TopicConfigs.CLEANUP_POLICY.name());
    return policy != null
        && policy.value().contains("compact")
        && !SettingsPlan.isTiered(settings)
        && !isFloe(settings);
  }

  /// The gaps that restores and forced seals have left in a topic of a Floe source, by partition.
  /// Empty if the source does not tell.
  public Map<Integer, OffsetGaps> gaps(String topic) {
    try {
      return segments().gaps(topic);
    } catch (RemoteException _) {
      return Map.of();
    }
  }

  /// The bytes on the disk of each partition's largest replica, by topic. A topic is missing unless
  /// all its partitions are known, which needs Describe on the cluster.
  ///
  /// @param partitions the number of each topic's
  public Map<String, Long> sizes(Map<String, Integer> partitions) {
    Map<TopicPartition, Long> largest = new HashMap<>();
    try {
      List<Integer> brokers = get(admin.describeCluster().nodes()).stream().map(Node::id).toList();
      for (Map<String, LogDirDescription> broker :
          get(admin.describeLogDirs(brokers).allDescriptions()).values()) {
        broker
            .values()
            .forEach(
                directory ->
                    directory
                        .replicaInfos()
                        .forEach(
                            (partition, replica) ->
                                largest.merge(partition, replica.size(), Math::max)));
      }
    } catch (KafkaException _) {
      return Map.of();
    }
    Map<String, Long> sizes = new HashMap<>();
    partitions.forEach(
        (topic, count) -> {
          List<Long> known =
              IntStream.range(0, count)
                  .mapToObj(index -> largest.get(new TopicPartition(topic, index)))
                  .filter(Objects::nonNull)
                  .toList();
          if (known.size() == count) {
            sizes.put(topic, known.stream().mapToLong(Long::longValue).sum());
          }
        });
    return sizes;
  }

  public List<AclPlan.Entry> acls() {
    return await(
            "list the source's ACLs",
            "Describe on the cluster",
            admin.describeAcls(AclBindingFilter.ANY).values())
        .stream()
        .map(SourceAcls::entry)
        .toList();
  }

  /// @param right that the user lacks if the source denies it
  static <T> T await(String action, String right, KafkaFuture<T> future) {
    try {
      return get(future);
    } catch (KafkaException e) {
      throw unusable(action, right, e);
    }
  }

  /// Errors: the `KafkaException` with which the future has failed.
  static <T> T get(KafkaFuture<T> future) {
    try {
      return future.get(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.TimeoutException e) {
      throw unusable("use the source", "", new TimeoutException(e));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new MirrorException(MirrorException.Reason.UNAVAILABLE, "the node is stopping");
    }
  }

  /// Explains the failure of a request to the source.
  ///
  /// @param right that the user lacks if the failure is a denial
  public static MirrorException unusable(String action, String right, KafkaException failure) {
    String message =
        switch (failure) {
          case AuthorizationException _ -> action + ": the source's user needs " + right;
          case TimeoutException _ ->
              action + ": no answer in time; check the addresses that its brokers advertise";
          default -> ClientSettings.describe(action, failure);
        };
    return new MirrorException(MirrorException.Reason.SOURCE_UNUSABLE, "cannot " + message);
  }

  /// Runs an action when this is closed, or now if it is.
  public synchronized void onClose(Runnable action) {
    if (isClosed) {
      action.run();
    } else {
      onClose.add(action);
    }
  }

  /// Fails the calls that are waiting. Idempotent.
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      onClose.forEach(Runnable::run);
      admin.close(Duration.ZERO);
      if (floe != null) {
        floe.close();
      }
    }
  }
}
