package io.floe.multijvm.cluster;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.multijvm.cluster.NodeClient.NotSentException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfigCollection;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/// The metadata as one node shows and changes it. A topic carries a value in its config
/// `retention.ms`, so that each change of it can be told from every other.
///
/// Thread-safety: one thread.
public final class NodeView implements AutoCloseable {
  private static final String VALUE = "retention.ms";
  private static final Pattern SEALING = Pattern.compile("sealing by (\\d+)");

  /// What the node may take before it says that it does not know; below the client's own patience.
  private static final int ANSWER_SHARE_PERCENT = 80;

  private final NodeClient client;
  private final int waitMillis;

  /// @param timeout for each call
  public NodeView(String address, Duration timeout) {
    this(new Endpoint(address, null), timeout);
  }

  /// @param timeout for each call
  public NodeView(Endpoint node, Duration timeout) {
    client = new NodeClient(node, timeout);
    waitMillis = Math.toIntExact(timeout.toMillis() * ANSWER_SHARE_PERCENT / 100);
  }

  /// Creates a topic.
  ///
  /// @throws IOException when nobody knows what came of it
  public Errors create(String topic, int partitions, int replicas, @Nullable String value)
      throws IOException {
    CreatableTopic wanted =
        new CreatableTopic()
            .setName(topic)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) replicas);
    if (value != null) {
      wanted.setConfigs(
          new CreatableTopicConfigCollection(
              List.of(new CreatableTopicConfig().setName(VALUE).setValue(value)).iterator()));
    }
    CreateTopicsRequestData data = new CreateTopicsRequestData().setTimeoutMs(waitMillis);
    data.topics().add(wanted);
    CreateTopicsResponse response =
        client.ask(new CreateTopicsRequest.Builder(data), CreateTopicsResponse.class);
    return Errors.forCode(response.data().topics().iterator().next().errorCode());
  }

  /// Deletes a topic by its name.
  public Errors delete(String topic) throws IOException {
    DeleteTopicsRequestData data =
        new DeleteTopicsRequestData()
            .setTopics(List.of(new DeleteTopicState().setName(topic)))
            .setTimeoutMs(waitMillis);
    DeleteTopicsResponse response =
        client.ask(new DeleteTopicsRequest.Builder(data), DeleteTopicsResponse.class);
    return Errors.forCode(response.data().responses().iterator().next().errorCode());
  }

  /// Gives a topic a value.
  public Errors alter(String topic, String value) throws IOException {
    AlterConfigsResource resource =
        new AlterConfigsResource()
            .setResourceType(ConfigResource.Type.TOPIC.id())
            .setResourceName(topic)
            .setConfigs(
                new AlterableConfigCollection(
                    List.of(
                            new AlterableConfig()
                                .setName(VALUE)
                                .setValue(value)
                                .setConfigOperation((byte) 0))
                        .iterator()));
    IncrementalAlterConfigsRequestData data =
        new IncrementalAlterConfigsRequestData()
            .setResources(new AlterConfigsResourceCollection(List.of(resource).iterator()));
    IncrementalAlterConfigsResponse response =
        client.ask(
            new IncrementalAlterConfigsRequest.Builder(data),
            IncrementalAlterConfigsResponse.class);
    return Errors.forCode(response.data().responses().getFirst().errorCode());
  }

  /// Value of a topic, or null when the node knows no such topic.
  public @Nullable String value(String topic) throws IOException {
    return values(List.of(topic)).get(topic);
  }

  /// Values of those of the topics that the node knows.
  public Map<String, String> values(List<String> topics) throws IOException {
    return configs(topics, VALUE);
  }

  /// One config of those of the topics that the node knows.
  private Map<String, String> configs(List<String> topics, String key) throws IOException {
    DescribeConfigsRequestData data = new DescribeConfigsRequestData();
    for (String topic : topics) {
      data.resources()
          .add(
              new DescribeConfigsResource()
                  .setResourceType(ConfigResource.Type.TOPIC.id())
                  .setResourceName(topic)
                  .setConfigurationKeys(List.of(key)));
    }
    DescribeConfigsResponse response =
        client.ask(new DescribeConfigsRequest.Builder(data), DescribeConfigsResponse.class);
    Map<String, String> values = new TreeMap<>();
    for (DescribeConfigsResult result : response.data().results()) {
      Errors error = Errors.forCode(result.errorCode());
      if (error == Errors.NONE) {
        for (DescribeConfigsResourceResult config : result.configs()) {
          // A long value has parts.
          if (config.name().equals(key) || config.name().startsWith(key + ".")) {
            values.merge(result.resourceName(), config.value(), String::concat);
          }
        }
      } else if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
        throw new IOException("describing " + result.resourceName() + ": " + error);
      }
    }
    return values;
  }

  /// All topics with their ids, partitions and copies, one line each: equal when nodes agree.
  public Map<String, String> topics() throws IOException {
    MetadataResponse response =
        client.ask(
            new MetadataRequest.Builder(new MetadataRequestData().setTopics(null)),
            MetadataResponse.class);
    Map<String, String> topics = new TreeMap<>();
    for (MetadataResponseTopic topic : response.data().topics()) {
      List<String> partitions = new ArrayList<>();
      topic.partitions().stream()
          .sorted(java.util.Comparator.comparingInt(p -> p.partitionIndex()))
          .forEach(
              partition ->
                  partitions.add(
                      partition.partitionIndex()
                          + "@"
                          + partition.replicaNodes()
                          + "e"
                          + partition.leaderEpoch()));
      topics.put(topic.name(), topic.topicId() + " " + partitions);
    }
    return topics;
  }

  /// Leader of each partition of a topic as this node shows it, -1 for none; empty without a topic.
  public Map<Integer, Integer> leaders(String topic) throws IOException {
    MetadataResponse response =
        client.ask(
            new MetadataRequest.Builder(
                new MetadataRequestData()
                    .setAllowAutoTopicCreation(false)
                    .setTopics(
                        List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)))),
            MetadataResponse.class);
    Map<Integer, Integer> leaders = new TreeMap<>();
    for (MetadataResponseTopic one : response.data().topics()) {
      one.partitions().forEach(p -> leaders.put(p.partitionIndex(), p.leaderId()));
    }
    return leaders;
  }

  /// How many partitions each node writes as this one shows it.
  public Map<Integer, Integer> writers() throws IOException {
    MetadataResponse response =
        client.ask(MetadataRequest.Builder.allTopics(), MetadataResponse.class);
    Map<Integer, Integer> writers = new TreeMap<>();
    for (MetadataResponseTopic topic : response.data().topics()) {
      topic.partitions().forEach(p -> writers.merge(p.leaderId(), 1, Integer::sum));
    }
    return writers;
  }

  /// Names of all topics.
  public List<String> topicNames() throws IOException {
    MetadataResponse response =
        client.ask(MetadataRequest.Builder.allTopics(), MetadataResponse.class);
    return response.data().topics().stream().map(MetadataResponseTopic::name).sorted().toList();
  }

  /// A segment as one node knows it.
  ///
  /// @param partition `topic-index`
  /// @param state as `floe segment list` says it: `open`, `sealing by 2, attempt 1`, `sealed`
  public record Segment(String partition, long id, int epoch, String state, int writer) {
    /// The node that seals it now, or -1.
    public int sealer() {
      Matcher matcher = SEALING.matcher(state);
      return matcher.lookingAt() ? Integer.parseInt(matcher.group(1)) : -1;
    }
  }

  /// The newest segment of each partition of some topics, as this node knows it. It answers without
  /// a metadata quorum, too.
  public List<Segment> newestSegments(List<String> topics) throws IOException {
    List<String> facts = topics.stream().map(topic -> AdminConfigs.SEGMENTS_OF + topic).toList();
    Map<String, Segment> newest = new TreeMap<>();
    configs(facts, "value")
        .forEach(
            (fact, lines) -> {
              String topic = fact.substring(AdminConfigs.SEGMENTS_OF.length());
              lines
                  .lines()
                  .map(line -> line.split("\t", -1))
                  .filter(fields -> fields[0].equals("segment"))
                  .map(fields -> segment(topic, fields))
                  .forEach(segment -> newest.put(segment.partition(), segment));
            });
    return List.copyOf(newest.values());
  }

  private static Segment segment(String topic, String[] fields) {
    return new Segment(
        topic + "-" + fields[1],
        Long.parseLong(fields[2]),
        Integer.parseInt(fields[3]),
        fields[6],
        Integer.parseInt(fields[7]));
  }

  /// Ids of the nodes that this one shows to clients.
  public List<Integer> brokers() throws IOException {
    MetadataResponse response =
        client.ask(
            new MetadataRequest.Builder(new MetadataRequestData().setTopics(List.of())),
            MetadataResponse.class);
    return response.data().brokers().stream()
        .map(MetadataResponseData.MetadataResponseBroker::nodeId)
        .sorted()
        .toList();
  }

  /// The metadata group as this node sees it.
  ///
  /// @param leader -1 when it knows none
  /// @param highWatermark index up to which it knows the log to be committed
  public record Quorum(int leader, int term, long highWatermark, List<Integer> voters) {}

  public Quorum quorum() throws IOException {
    DescribeQuorumResponse response =
        client.ask(
            new DescribeQuorumRequest.Builder(
                DescribeQuorumRequest.singletonRequest(
                    new org.apache.kafka.common.TopicPartition("__cluster_metadata", 0))),
            DescribeQuorumResponse.class);
    if (response.data().topics().isEmpty()) {
      // A node that just begins anew in its process.
      throw new IOException("no quorum: " + Errors.forCode(response.data().errorCode()));
    }
    DescribeQuorumResponseData.PartitionData partition =
        response.data().topics().getFirst().partitions().getFirst();
    return new Quorum(
        partition.leaderId(),
        partition.leaderEpoch(),
        partition.highWatermark(),
        partition.currentVoters().stream().map(v -> v.replicaId()).sorted().toList());
  }

  /// Whether the node answers at all.
  public boolean answers() {
    try {
      client.ask(
          new ApiVersionsRequest.Builder(
              new ApiVersionsRequestData()
                  .setClientSoftwareName("floe-tests")
                  .setClientSoftwareVersion("1"),
              org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS.oldestVersion(),
              org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS.latestVersion()),
          ApiVersionsResponse.class);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /// Whether a failure of a call means that nothing was sent.
  public static boolean isCertainlyWithoutEffect(IOException failure) {
    return failure instanceof NotSentException;
  }

  @Override
  public void close() {
    client.close();
  }
}
