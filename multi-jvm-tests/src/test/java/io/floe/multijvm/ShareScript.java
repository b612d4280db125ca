package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/// Runs one line of `kafka-share-groups.txt` on a single broker, and returns each step's outcome.
final class ShareScript implements AutoCloseable {
  private static final Pattern STEP =
      Pattern.compile("(?:(\\w):)?(\\w+)(?:/(\\d))?(?:@(-?\\d+))?(?:=(.*))?");
  private static final Pattern ACKNOWLEDGEMENT = Pattern.compile("(-?\\d+)-(\\d+):(.*)");

  /// In the order of Kafka's codes. The last one is not a type.
  private static final String TYPES = "GARXN?";

  private static final int WAIT_FOR_RECORDS_MILLIS = 10_000;
  private static final int WAIT_FOR_NOTHING_MILLIS = 300;
  private static final int FINAL_EPOCH = -1;
  private static final Set<Errors> NOT_YET =
      Set.of(
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.NOT_COORDINATOR,
          Errors.NOT_LEADER_OR_FOLLOWER);

  private final String address;
  private final Admin admin;

  /// Of the group, the topic and the transactional id.
  private final String name;

  private final Uuid topicId;
  private final KafkaConnection broker;
  private final Map<String, ShareMember> members = new HashMap<>();
  private @Nullable KafkaProducer<String, String> transactions;
  private boolean hasWaited;

  /// A parsed step. The version is -1 for the latest.
  private record Step(
      ShareMember member, String request, int version, int epoch, String arguments) {
    int number(int otherwise) {
      return arguments.isEmpty() ? otherwise : Integer.parseInt(arguments);
    }

    /// Of the arguments `TOPIC,PARTITION`.
    String word(int index) {
      return arguments.split(",", -1)[index];
    }
  }

  ShareScript(String address, Admin admin, String name, Uuid topicId) throws IOException {
    this.address = address;
    this.admin = admin;
    this.name = name;
    this.topicId = topicId;
    broker = new KafkaConnection(address);
  }

  List<String> run(List<String> steps) throws Exception {
    call(ApiKeys.FIND_COORDINATOR, 4, "{keyType:0,coordinatorKeys:['$']}");
    patiently().until(() -> ShareOutcomes.errors(read("$")).isEmpty());
    assertThat(set("share.auto.offset.reset:earliest")).isEmpty();
    List<String> outcomes = new ArrayList<>();
    for (String text : steps) {
      outcomes.add(perform(parse(text)).replace(name, "$"));
    }
    return outcomes;
  }

  private Step parse(String text) throws IOException {
    Matcher step = STEP.matcher(text);
    assertThat(step.matches()).as(text).isTrue();
    String who = step.group(1) == null ? "a" : step.group(1);
    ShareMember member = members.get(who);
    if (member == null) {
      member = new ShareMember(address);
      members.put(who, member);
    }
    return new Step(
        member,
        step.group(2),
        step.group(3) == null ? -1 : Integer.parseInt(step.group(3)),
        step.group(4) == null ? member.sessionEpoch : Integer.parseInt(step.group(4)),
        step.group(5) == null ? "" : step.group(5));
  }

  private String perform(Step step) throws Exception {
    return switch (step.request()) {
      case "send" -> ShareOutcomes.of(send(step.number(1), ""));
      case "sendLarge" -> ShareOutcomes.of(send(1, "x".repeat(step.number(0))));
      case "waited" -> String.valueOf(hasWaited);
      case "commit", "abort", "open" -> transact(step.request(), step.number(1));
      case "trim" -> trim(step.number(0));
      case "set" -> set(step.arguments());
      case "configs" -> ShareOutcomes.of(configs());
      case "letters" -> letters(step.number(1));
      case "join" -> join(step.member());
      case "drain" -> drain(step);
      case "lag" -> ShareOutcomes.lag(offsets(-1, "[{topicName:'$',partitions:[0]}]"));
      case "list" -> ShareOutcomes.listed(call(ApiKeys.LIST_GROUPS, -1, "{}"), name);
      case "disconnect" -> {
        step.member().close();
        yield "";
      }
      default -> ShareOutcomes.of(request(step));
    };
  }

  private ApiMessage request(Step step) throws Exception {
    String waits = limits(WAIT_FOR_RECORDS_MILLIS, 500);
    String waitsBriefly = limits(WAIT_FOR_NOTHING_MILLIS, 500);
    return switch (step.request()) {
      case "beat" -> heartbeat(step.member(), step.epoch());
      case "leave" -> heartbeat(step.member(), FINAL_EPOCH);
      // A fetch expects records, and a poll does not.
      case "fetch" -> fetch(step, limits(WAIT_FOR_RECORDS_MILLIS, step.number(500)), topic(""));
      case "poll" -> fetch(step, waitsBriefly, topic(""));
      // The arguments are the minimum of bytes and the wait. Short of them, it takes that long.
      case "fetchAtLeast" -> {
        int waitMillis = Integer.parseInt(step.word(1));
        String fields = limits(waitMillis, 500).replace("minBytes:1", "minBytes:" + step.word(0));
        long beganNanos = System.nanoTime();
        ApiMessage response = fetch(step, fields, topic(""));
        hasWaited = System.nanoTime() - beganNanos > Duration.ofMillis(waitMillis - 10).toNanos();
        yield response;
      }
      case "fetchExactly" ->
          fetch(
              step,
              limits(WAIT_FOR_RECORDS_MILLIS, step.number(500)) + ",shareAcquireMode:1",
              topic(""));
      case "fetchFrom" -> fetch(step, waits, topic(step.word(0), step.word(1), ""));
      case "fetchAck" -> fetch(step, waitsBriefly, topic(step.arguments()));
      case "fetchRenew" -> fetch(step, "isRenewAck:true,maxBytes:0", topic(step.arguments()));
      case "fetchRenewWaiting" ->
          fetch(step, "isRenewAck:true," + waitsBriefly, topic(step.arguments()));
      case "forget" ->
          fetch(step, waitsBriefly + ",forgottenTopicsData:[{topicId:'$',partitions:[0]}]", "");
      case "closeFetch" -> fetch(closing(step), "maxBytes:0", topic(step.arguments()));
      case "ack" -> acknowledge(step, false, topic(step.arguments()));
      case "ackIn" -> acknowledge(step, false, topic(step.word(0), step.word(1), "0-0:A"));
      case "renew" -> acknowledge(step, true, topic(step.arguments()));
      case "close" ->
          acknowledge(
              closing(step), false, step.arguments().isEmpty() ? "" : topic(step.arguments()));
      case "anonymous" -> call(ApiKeys.SHARE_FETCH, -1, "{groupId:'$',memberId:''}");
      case "nameless" -> call(ApiKeys.SHARE_FETCH, -1, "{groupId:null,memberId:'m'}");
      default -> administer(step);
    };
  }

  private ApiMessage administer(Step step) throws Exception {
    return switch (step.request()) {
      case "describe" -> call(ApiKeys.SHARE_GROUP_DESCRIBE, -1, "{groupIds:['$']}");
      case "offsets" ->
          offsets(
              step.version(),
              step.arguments().isEmpty()
                  ? "null"
                  : "[{topicName:'%s',partitions:[%s]}]".formatted(step.word(0), step.word(1)));
      case "reset" -> reset("$", "0", step.number(0));
      case "resetIn" -> reset(step.word(0), step.word(1), 0);
      case "deleteOffsets" ->
          call(
              ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
              -1,
              "{groupId:'$',topics:[{topicName:'%s'}]}"
                  .formatted(step.arguments().isEmpty() ? "$" : step.arguments()));
      case "deleteGroup" -> call(ApiKeys.DELETE_GROUPS, 2, "{groupsNames:['$']}");
      // Uses the group's id for a consumer group.
      case "classic" ->
          call(ApiKeys.OFFSET_COMMIT, 9, "{groupId:'$',topics:[{name:'$',partitions:[{}]}]}");
      default -> throw new IllegalArgumentException(step.request());
    };
  }

  private String join(ShareMember member) throws Exception {
    ShareGroupHeartbeatResponseData first = heartbeat(member, 0);
    if (first.errorCode() != 0 || isAssigned(first)) {
      return ShareOutcomes.errors(first).stream().map(Errors::name).collect(joining());
    }
    patiently().until(() -> isAssigned(heartbeat(member, member.memberEpoch)));
    return "";
  }

  private static boolean isAssigned(ShareGroupHeartbeatResponseData response) {
    return response.assignment() != null && !response.assignment().topicPartitions().isEmpty();
  }

  private ShareGroupHeartbeatResponseData heartbeat(ShareMember member, int epoch)
      throws Exception {
    var response =
        (ShareGroupHeartbeatResponseData)
            call(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                -1,
                "{groupId:'$',memberId:'%s',memberEpoch:%d,subscribedTopicNames:%s}"
                    .formatted(member.id, epoch, epoch == 0 ? "['$']" : "null"));
    if (response.errorCode() == 0) {
      member.memberEpoch = response.memberEpoch();
    }
    return response;
  }

  private static String limits(int waitMillis, int records) {
    return "maxWaitMs:%d,minBytes:1,maxBytes:1000000,maxRecords:%d,batchSize:500"
        .formatted(waitMillis, records);
  }

  private static Step closing(Step step) {
    return new Step(step.member(), step.request(), step.version(), FINAL_EPOCH, step.arguments());
  }

  private static String topic(String acknowledgements) {
    return topic("$", "0", acknowledgements);
  }

  private static String topic(String topic, String partition, String acknowledgements) {
    String batches =
        Stream.of(acknowledgements.split(","))
            .map(ACKNOWLEDGEMENT::matcher)
            .filter(Matcher::matches)
            .map(
                batch ->
                    "{firstOffset:%s,lastOffset:%s,acknowledgeTypes:%s}"
                        .formatted(
                            batch.group(1),
                            batch.group(2),
                            batch.group(3).chars().map(TYPES::indexOf).boxed().toList()))
            .collect(joining(","));
    return "{topicId:'%s',partitions:[{partitionIndex:%s,acknowledgementBatches:[%s]}]}"
        .formatted(topic, partition, batches);
  }

  private ApiMessage fetch(Step step, String fields, String topics) throws Exception {
    var response = (ShareFetchResponseData) inSession(ApiKeys.SHARE_FETCH, step, fields, topics);
    // Kafka orders the topics by a hash of their random ids. Put the script's own topic last.
    response.responses().sort(comparing(topic -> topic.topicId().equals(topicId)));
    return response;
  }

  private ApiMessage acknowledge(Step step, boolean renews, String topics) throws Exception {
    return inSession(ApiKeys.SHARE_ACKNOWLEDGE, step, "isRenewAck:" + renews, topics);
  }

  private ApiMessage inSession(ApiKeys api, Step step, String fields, String topics)
      throws Exception {
    ShareMember member = step.member();
    String json =
        "{groupId:'$',memberId:'%s',shareSessionEpoch:%d,%s,topics:[%s]}"
            .formatted(member.id, step.epoch(), fields, topics);
    ApiMessage response = member.connection.call(build(api, json), version(api, step.version()));
    if (!ShareOutcomes.isRefusedAsAWhole(response)) {
      member.sessionEpoch = step.epoch() + 1;
    }
    return response;
  }

  /// Fetches until nothing comes, and accepts everything. Returns the acquired offsets that hold a
  /// user's record.
  private String drain(Step step) throws Exception {
    List<Long> offsets = new ArrayList<>();
    ShareMember member = step.member();
    String acknowledgements = "";
    do {
      int waitMillis = offsets.isEmpty() ? WAIT_FOR_RECORDS_MILLIS : WAIT_FOR_NOTHING_MILLIS;
      Step next = new Step(member, "", -1, member.sessionEpoch, "");
      var response =
          (ShareFetchResponseData) fetch(next, limits(waitMillis, 500), topic(acknowledgements));
      assertThat(ShareOutcomes.errors(response)).isEmpty();
      offsets.addAll(ShareOutcomes.deliveredOffsets(response));
      acknowledgements =
          ShareOutcomes.acquired(response)
              .map(range -> range.firstOffset() + "-" + range.lastOffset() + ":A")
              .collect(joining(","));
    } while (!acknowledgements.isEmpty());
    return offsets.toString().replace(" ", "");
  }

  private ApiMessage offsets(int version, String topics) throws Exception {
    return call(
        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
        version,
        "{groups:[{groupId:'$',topics:%s}]}".formatted(topics));
  }

  private ApiMessage reset(String topic, String partition, int offset) throws Exception {
    return call(
        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
        -1,
        "{groupId:'$',topics:[{topicName:'%s',partitions:[{partitionIndex:%s,startOffset:%d}]}]}"
            .formatted(topic, partition, offset));
  }

  /// Sends one batch.
  private ApiMessage send(int count, String padding) throws Exception {
    var request =
        (ProduceRequestData)
            build(
                ApiKeys.PRODUCE,
                "{acks:-1,timeoutMs:30000,topicData:[{name:'$',partitionData:[{}]}]}");
    Header[] headers = {new RecordHeader("trace", "t".getBytes(UTF_8))};
    long now = System.currentTimeMillis();
    SimpleRecord[] records =
        IntStream.range(0, count)
            .mapToObj(i -> new SimpleRecord(now, bytes("k" + i), bytes("v" + i + padding), headers))
            .toArray(SimpleRecord[]::new);
    var partition = request.topicData().iterator().next().partitionData().getFirst();
    partition.setRecords(MemoryRecords.withRecords(Compression.NONE, records));
    return broker.call(request, 12);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private String transact(String ending, int count) throws Exception {
    if (transactions == null) {
      transactions =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", address, "transactional.id", name),
              new StringSerializer(),
              new StringSerializer());
      transactions.initTransactions();
    }
    transactions.beginTransaction();
    for (int i = 0; i < count; i++) {
      transactions.send(new ProducerRecord<>(name, ending)).get();
    }
    switch (ending) {
      case "commit" -> transactions.commitTransaction();
      case "abort" -> transactions.abortTransaction();
      default -> {
        return "";
      }
    }
    patiently()
        .until(() -> end(IsolationLevel.READ_COMMITTED) == end(IsolationLevel.READ_UNCOMMITTED));
    return "";
  }

  private long end(IsolationLevel isolation) throws Exception {
    TopicPartition partition = new TopicPartition(name, 0);
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(isolation))
        .partitionResult(partition)
        .get()
        .offset();
  }

  private String trim(int offset) throws Exception {
    admin
        .deleteRecords(Map.of(new TopicPartition(name, 0), RecordsToDelete.beforeOffset(offset)))
        .all()
        .get();
    return "";
  }

  /// Sets `NAME:VALUE` on the group, and waits until the broker shows it.
  private String set(String setting) throws InterruptedException {
    String[] words = setting.replace("$", name).split(":", 2);
    var change = new AlterConfigOp(new ConfigEntry(words[0], words[1]), AlterConfigOp.OpType.SET);
    try {
      admin.incrementalAlterConfigs(Map.of(group(), List.of(change))).all().get();
    } catch (ExecutionException refusal) {
      return Errors.forException(refusal).name();
    }
    patiently().until(() -> words[1].equals(configs().get(words[0]).value()));
    return "";
  }

  private Config configs() throws Exception {
    return admin
        .describeConfigs(List.of(group()))
        .all()
        .get()
        .getOrDefault(group(), new Config(List.of()));
  }

  private ConfigResource group() {
    return new ConfigResource(ConfigResource.Type.GROUP, name);
  }

  private String letters(int count) {
    List<Record> letters = patiently().until(this::deadLetters, found -> found.size() >= count);
    return letters.stream().map(ShareOutcomes::of).collect(joining());
  }

  private List<Record> deadLetters() throws Exception {
    var partition = read("dlq.$").responses().getFirst().partitions().getFirst();
    List<Record> letters = new ArrayList<>();
    if (partition.records() instanceof MemoryRecords records) {
      records.records().forEach(letters::add);
    }
    return letters;
  }

  private FetchResponseData read(String topic) throws Exception {
    return (FetchResponseData)
        call(
            ApiKeys.FETCH,
            12,
            "{topics:[{topic:'%s',partitions:[{partitionMaxBytes:100000}]}]}".formatted(topic));
  }

  private ApiMessage build(ApiKeys api, String json) throws Exception {
    return new ScriptedRequest(topic -> topic.equals(name) ? topicId : new Uuid(7, 7))
        .build(api, json.replace("$", name));
  }

  private static int version(ApiKeys api, int version) {
    return version < 0 ? api.latestVersion(false) : version;
  }

  /// Repeats a request while its error only means "not yet".
  private ApiMessage call(ApiKeys api, int version, String json) throws Exception {
    ApiMessage request = build(api, json);
    return patiently()
        .until(
            () -> broker.call(request, version(api, version)),
            response -> ShareOutcomes.errors(response).stream().noneMatch(NOT_YET::contains));
  }

  private static ConditionFactory patiently() {
    return await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofMinutes(1));
  }

  @Override
  public void close() throws IOException {
    if (transactions != null) {
      transactions.close(Duration.ZERO);
    }
    for (ShareMember member : members.values()) {
      member.close();
    }
    broker.close();
  }
}
