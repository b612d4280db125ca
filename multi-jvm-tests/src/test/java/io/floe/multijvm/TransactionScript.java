package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ProducerIdAndEpoch;

/// Runs one line of `kafka-transactions.txt` on a single broker, and tells what each step got. A
/// step is repeated while its error only means "not yet", and ends when no markers are under way.
final class TransactionScript {
  private static final Pattern STEP = Pattern.compile("(?:(\\w+):)?(\\w+)(?:@(\\d+))?!?");
  private static final Pattern ERROR = Pattern.compile("[eE]rrorCode=(-?\\d+)");

  /// The fields of responses that must be equal.
  private static final Pattern FIELD =
      Pattern.compile(
          "\\b(producerEpoch|baseOffset|highWatermark|lastStableOffset|firstOffset|lastSequence"
              + "|currentTxnStartOffset|committedOffset|transactionState|transactionTimeoutMs)"
              + "=[^,)]+");

  private static final Set<Errors> NOT_YET =
      Set.of(
          Errors.CONCURRENT_TRANSACTIONS,
          Errors.COORDINATOR_LOAD_IN_PROGRESS,
          Errors.COORDINATOR_NOT_AVAILABLE,
          Errors.NOT_COORDINATOR,
          Errors.NOT_ENOUGH_REPLICAS,
          Errors.NOT_LEADER_OR_FOLLOWER);

  private final KafkaConnection broker;

  /// Of the transactional id, the group and the topic.
  private final String name;

  private ProducerIdAndEpoch current = new ProducerIdAndEpoch(77_777, (short) 0);
  private ProducerIdAndEpoch old = current;
  private int sequence;

  TransactionScript(KafkaConnection broker, String name) {
    this.broker = broker;
    this.name = name;
  }

  List<String> run(String line) throws Exception {
    call(ApiKeys.FIND_COORDINATOR, 4, "{keyType:0,coordinatorKeys:['$']}");
    call(ApiKeys.FIND_COORDINATOR, 4, "{keyType:1,coordinatorKeys:['$']}");
    Eventually.eventually(() -> assertThat(errors(read())).isEmpty());
    List<String> outcomes = new ArrayList<>();
    for (String text : line.replace("~ ", "").split(" ", -1)) {
      Matcher step = STEP.matcher(text);
      assertThat(step.matches()).as(text).isTrue();
      ProducerIdAndEpoch producer =
          switch (String.valueOf(step.group(1))) {
            case "old" -> old;
            case "next" -> new ProducerIdAndEpoch(current.producerId, (short) (current.epoch + 1));
            case "other" -> new ProducerIdAndEpoch(current.producerId + 1000, current.epoch);
            default -> current;
          };
      int version = step.group(3) == null ? -1 : Integer.parseInt(step.group(3));
      String outcome = text + " " + outcome(send(step.group(2), version, producer));
      outcomes.add(
          line.startsWith("~") ? outcome.replaceAll("(producerEpoch=|/)\\d+", "$1") : outcome);
      awaitStateOtherThan("Prepare");
    }
    return outcomes;
  }

  private ApiMessage send(String request, int version, ProducerIdAndEpoch producer)
      throws Exception {
    String who =
        "transactionalId:'$',producerId:%d,producerEpoch:%d"
            .formatted(producer.producerId, producer.epoch);
    return switch (request) {
      case "init" -> init(version, "transactionalId:'$'", 600_000);
      case "initShort" -> init(version, "transactionalId:'$'", 3_000);
      case "initZero" -> init(version, "transactionalId:'$'", 0);
      case "initLong" -> init(version, "transactionalId:'$'", 900_001);
      case "initEmpty" -> init(version, "transactionalId:''", 1_000);
      case "bump" -> init(version, who, 600_000);
      case "add" -> add(version, producer, "$", "0");
      case "addUnknown" -> add(version, producer, "$", "0,1");
      case "addInternal" -> add(version, producer, "__consumer_offsets", "0");
      case "group" -> call(ApiKeys.ADD_OFFSETS_TO_TXN, version, "{%s,groupId:'$'}".formatted(who));
      case "send" -> produce(version, producer, sequence, true);
      case "resend" -> produce(version, producer, sequence - 1, true);
      case "gap" -> produce(version, producer, sequence + 5, true);
      case "plain" -> produce(version, producer, sequence, false);
      case "commit", "abort" ->
          end(version, "{%s,committed:%b}".formatted(who, request.equals("commit")));
      case "offset" ->
          call(
              ApiKeys.TXN_OFFSET_COMMIT,
              version < 0 ? 5 : version,
              "{%s,groupId:'$',topics:[{name:'$',partitions:[{committedOffset:%d}]}]}"
                  .formatted(who, 10 + producer.epoch));
      case "fetchOffset" ->
          call(
              ApiKeys.OFFSET_FETCH,
              7,
              "{groupId:'$',requireStable:true,topics:[{name:'$',partitionIndexes:[0]}]}");
      case "read" -> read();
      case "producers" ->
          call(ApiKeys.DESCRIBE_PRODUCERS, 0, "{topics:[{name:'$',partitionIndexes:[0]}]}");
      case "describe" -> describe();
      case "expire" -> {
        awaitStateOtherThan("Ongoing", "Prepare");
        yield describe();
      }
      default -> throw new IllegalArgumentException(request);
    };
  }

  private ApiMessage init(int version, String who, int timeoutMillis) throws Exception {
    var response =
        (InitProducerIdResponseData)
            call(
                ApiKeys.INIT_PRODUCER_ID,
                version,
                "{%s,transactionTimeoutMs:%d}".formatted(who, timeoutMillis));
    adopt(response.errorCode(), response.producerId(), response.producerEpoch());
    return response;
  }

  private ApiMessage end(int version, String json) throws Exception {
    var response = (EndTxnResponseData) call(ApiKeys.END_TXN, version, json);
    adopt(response.errorCode(), response.producerId(), response.producerEpoch());
    return response;
  }

  private void adopt(short errorCode, long id, short epoch) {
    ProducerIdAndEpoch given = new ProducerIdAndEpoch(id, epoch);
    if (errorCode == 0 && given.isValid() && !given.equals(current)) {
      old = current;
      current = given;
      sequence = 0;
    }
  }

  private ApiMessage add(int version, ProducerIdAndEpoch producer, String topic, String indexes)
      throws Exception {
    return call(
        ApiKeys.ADD_PARTITIONS_TO_TXN,
        version < 0 ? 3 : version,
        """
        {v3AndBelowTransactionalId:'$',v3AndBelowProducerId:%d,v3AndBelowProducerEpoch:%d,
         v3AndBelowTopics:[{name:'%s',partitions:[%s]}]}
        """
            .formatted(producer.producerId, producer.epoch, topic, indexes));
  }

  private ApiMessage produce(
      int version, ProducerIdAndEpoch producer, int first, boolean isTransactional)
      throws Exception {
    var request =
        (ProduceRequestData)
            build(
                ApiKeys.PRODUCE,
                "{transactionalId:'$',acks:-1,timeoutMs:30000,topicData:[{name:'$',partitionData:[{}]}]}");
    SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), new byte[1]);
    request
        .topicData()
        .iterator()
        .next()
        .partitionData()
        .getFirst()
        .setRecords(
            isTransactional
                ? MemoryRecords.withTransactionalRecords(
                    Compression.NONE, producer.producerId, producer.epoch, first, record)
                : MemoryRecords.withIdempotentRecords(
                    Compression.NONE, producer.producerId, producer.epoch, first, record));
    ApiMessage response = call(request, version < 0 ? 12 : version);
    if (errors(response).isEmpty()) {
      sequence = first + 1;
    }
    return response;
  }

  private ApiMessage read() throws Exception {
    return call(
        ApiKeys.FETCH,
        12,
        "{isolationLevel:1,topics:[{topic:'$',partitions:[{partitionMaxBytes:100000}]}]}");
  }

  private DescribeTransactionsResponseData describe() throws Exception {
    return (DescribeTransactionsResponseData)
        call(ApiKeys.DESCRIBE_TRANSACTIONS, 0, "{transactionalIds:['$']}");
  }

  private void awaitStateOtherThan(String... prefixes) throws Exception {
    while (true) {
      String state = describe().transactionStates().getFirst().transactionState();
      if (List.of(prefixes).stream().noneMatch(state::startsWith)) {
        return;
      }
      Thread.sleep(5);
    }
  }

  private ApiMessage build(ApiKeys api, String json) throws Exception {
    return new ScriptedRequest(_ -> Uuid.ZERO_UUID).build(api, json.replace("$", name));
  }

  private ApiMessage call(ApiKeys api, int version, String json) throws Exception {
    return call(build(api, json), version < 0 ? api.latestVersion(false) : version);
  }

  /// Limited by the test's timeout.
  private ApiMessage call(ApiMessage request, int version)
      throws IOException, InterruptedException {
    while (true) {
      ApiMessage response = broker.call(request, version);
      if (errors(response).stream().noneMatch(NOT_YET::contains)) {
        return response;
      }
      Thread.sleep(10);
    }
  }

  private static List<Errors> errors(ApiMessage response) {
    return ERROR
        .matcher(response.toString())
        .results()
        .map(code -> Errors.forCode(Short.parseShort(code.group(1))))
        .filter(error -> error != Errors.NONE)
        .sorted()
        .toList();
  }

  private static String outcome(ApiMessage response) {
    if (!errors(response).isEmpty()) {
      return errors(response).toString();
    }
    List<String> fields =
        new ArrayList<>(
            FIELD.matcher(response.toString()).results().map(MatchResult::group).toList());
    if (response instanceof FetchResponseData fetched) {
      var records =
          (MemoryRecords) fetched.responses().getFirst().partitions().getFirst().records();
      for (RecordBatch batch : records.batches()) {
        Object kind =
            batch.isControlBatch()
                ? ControlRecordType.parse(batch.iterator().next().key())
                : "data";
        fields.add(kind + "/" + batch.producerEpoch());
      }
    }
    return fields.toString();
  }
}
