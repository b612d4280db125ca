package io.floe.gateway.kafka.produce;

import io.floe.api.limits.Limit;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.RackTraffic;
import io.floe.api.security.Access;
import io.floe.api.security.SchemaRights;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.ClientRack;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.gateway.kafka.protocol.LeaderWaits;
import io.floe.gateway.kafka.protocol.NearbyLeaders;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.gateway.kafka.protocol.TransactionErrors;
import io.floe.gateway.kafka.protocol.Vacancy;
import io.floe.gateway.network.Answer;
import io.floe.gateway.network.Exchange;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordValidation;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Produce: checks each batch and hands it, where it lies in the request's buffer, to its
/// partition's log.
///
/// A connection's appends begin in the order of its requests, so that the batches of one producer
/// keep their order while several requests wait for the quorum. Uncompressed batches are validated
/// and appended on the network thread. A request with a compressed batch goes to the validation
/// threads, and so does every request that follows it before the connection's queue is empty.
/// Batches that change their codec, or whose values are decoded, pass through the same queue, but
/// run on the compression threads. A batch for a partition that is between leaders waits in that
/// queue too, and is then appended or refused with the new leader's address. A batch with an
/// unknown schema waits there for the metadata quorum.
///
/// `acks=1` waits for the quorum as well: a safe superset.
///
/// Thread-safety: [#produce] on network threads.
public final class ProduceRequests {
  private static final Logger LOG = LoggerFactory.getLogger(ProduceRequests.class);

  private static final short ZSTD_SINCE = 7;

  /// How long a producer that is sent elsewhere waits for the new writer to know of it. Longer than
  /// a metadata entry takes to reach every node, shorter than clients notice.
  private static final long HAND_OVER_MILLIS = 500;

  private final Log log;
  private final Access access;
  private final LeaderWaits leaderWaits;
  private final NearbyLeaders nearbyLeaders;
  private final Partitions partitions;
  private final Admission admission;
  private final ConnectionQueues queues = new ConnectionQueues();
  private final OvertakingBatches overtaking = new OvertakingBatches();
  private final Executor validators;
  private final Executor compressors;

  /// @param validators threads that decompress
  /// @param compressors threads that recompress and decode, which can take seconds for one batch
  public ProduceRequests(
      Log log,
      Access access,
      LeaderWaits leaderWaits,
      NearbyLeaders nearbyLeaders,
      GatewaySettings settings,
      Executor validators,
      Executor compressors) {
    this.validators = validators;
    this.compressors = compressors;
    this.log = log;
    this.access = access;
    this.leaderWaits = leaderWaits;
    this.nearbyLeaders = nearbyLeaders;
    this.partitions = new Partitions(log);
    this.admission = Admission.of(log, settings.batchBytesMax());
  }

  public void produce(Call<ProduceRequest> call) {
    call.charge(QuotaKind.PRODUCE_BYTES, call.exchange().request().limit());
    Pending pending = new Pending(call);
    short acks = call.request().acks();
    Errors refusal = Errors.NONE;
    if (acks < -1 || acks > 1) {
      refusal = Errors.INVALID_REQUIRED_ACKS;
    } else if (pending.write != null
        && !log.metadata().featureLevel().isAtLeast(FeatureLevel.TRANSACTIONS)) {
      // No transaction can have begun.
      refusal = Errors.INVALID_TXN_STATE;
    }
    if (refusal == Errors.NONE
        && (pending.needsDecompression() || !queues.isIdle(call.exchange().connectionNumber()))) {
      appendOnOtherThreads(pending, 0);
      return;
    }
    for (int i = 0; i < pending.size(); i++) {
      ProduceTarget target = pending.find(i);
      if (refusal != Errors.NONE && !target.isDenied()) {
        pending.fail(i, refusal, refusal.message());
        continue;
      }
      if (pending.isSlow(i, target)
          || awaitedVacancy(target) != null
          || !tryAppend(pending, i, target)) {
        appendOnOtherThreads(pending, i);
        return;
      }
    }
    pending.begun();
  }

  /// As in Kafka, the request's timeout starts after validation. The request therefore counts
  /// against its connection's limits for as long as it is queued.
  private void appendOnOtherThreads(Pending pending, int first) {
    Exchange exchange = pending.call.exchange();
    exchange.hold();
    Executor threads = validators;
    Map<Integer, Vacancy> held = new LinkedHashMap<>();
    for (int i = first; i < pending.size(); i++) {
      ProduceTarget target = pending.find(i);
      Vacancy vacancy = awaitedVacancy(target);
      if (vacancy == null) {
        threads = pending.isSlow(i, target) ? compressors : validators;
        enqueueAppend(pending, i, threads);
      } else {
        held.put(i, vacancy);
      }
    }
    if (!held.isEmpty()) {
      CompletableFuture<Void> leaders = pending.awaitLeaders(List.copyOf(held.values()));
      queues.addAfter(exchange.connectionNumber(), leaders, validators, () -> {});
      held.forEach(
          (i, vacancy) -> {
            TopicRecord topic = log.metadata().topic(vacancy.partition().topic());
            boolean isSlow = topic != null && pending.isSlow(i, topic);
            enqueueAppend(pending, i, isSlow ? compressors : validators);
          });
    }
    enqueue(
        pending.call,
        threads,
        () -> {
          try {
            pending.begun();
          } finally {
            exchange.letGo();
          }
        });
  }

  private @Nullable Vacancy awaitedVacancy(ProduceTarget target) {
    return target instanceof ProduceTarget.Closed(Lookup.NotServed not)
            && not.vacancy() != null
            && leaderWaits.isWorthWaiting(not.vacancy())
        ? not.vacancy()
        : null;
  }

  private void enqueueAppend(Pending pending, int i, Executor threads) {
    enqueue(pending.call, threads, () -> appendInQueue(pending, i));
  }

  private void appendInQueue(Pending pending, int i) {
    // The partition may have another writer by the time the task runs.
    ProduceTarget target = pending.find(i);
    if (!tryAppend(pending, i, target)) {
      queues.continueAfter(
          pending.call.exchange().connectionNumber(),
          pending.entry.askQuorum(),
          pending.isSlow(i, target) ? compressors : validators,
          task(pending.call, () -> appendInQueue(pending, i)));
    }
  }

  private void enqueue(Call<?> call, Executor threads, Runnable step) {
    queues.add(call.exchange().connectionNumber(), threads, task(call, step));
  }

  /// A failure closes the connection: the outcome is unknown, and the client must not wait for it.
  private static Runnable task(Call<?> call, Runnable step) {
    Exchange exchange = call.exchange();
    return () -> {
      try {
        call.time().measure(step);
      } catch (RuntimeException | Error e) {
        exchange.answer(
            new Answer.Hangup(
                Errors.UNKNOWN_SERVER_ERROR.name(), "a produce request failed: " + e));
        LOG.atWarn()
            .addKeyValue("peer", exchange.connectionId())
            .setCause(e)
            .log("a produce request failed");
      }
    };
  }

  /// Returns false, and leaves the batch unanswered, if it must wait for the metadata quorum.
  private boolean tryAppend(Pending pending, int i, ProduceTarget target) {
    switch (target) {
      case ProduceTarget.Closed(Lookup.NotServed not) -> pending.fail(i, not);
      case ProduceTarget.Open served -> {
        PartitionId id = served.id();
        if (!pending.isFirstOf(id, i)) {
          pending.fail(i, Errors.INVALID_REQUEST, "partition " + id + " is twice in the request");
          return true;
        }
        ByteBuffer batch = bytes(pending.items.get(i).records());
        FeatureLevel level = pending.write == null ? null : log.metadata().featureLevel();
        Admission.Result checked = pending.entry.tryAdmit(served.topic(), id.index(), batch, level);
        if (checked == null) {
          return false;
        }
        Admission.Admitted admitted = admitted(pending, i, served, batch, checked);
        if (admitted != null) {
          Exchange exchange = pending.call.exchange();
          BatchInfo info = admitted.info();
          int epoch = served.epoch();
          pending.countByRack(served, info.sizeBytes());
          exchange.hold();
          admitted.appendTo(
              served.log(),
              pending.write,
              exchange.connectionNumber(),
              exchange::letGo,
              result -> pending.answered(i, id, epoch, info, result));
        }
      }
    }
    return true;
  }

  private static ByteBuffer bytes(@Nullable BaseRecords records) {
    return records instanceof MemoryRecords memory ? memory.buffer() : ByteBuffer.allocate(0);
  }

  /// The batch to append, or null after saying what is wrong with it.
  private Admission.@Nullable Admitted admitted(
      Pending pending,
      int i,
      ProduceTarget.Open served,
      ByteBuffer batch,
      Admission.Result checked) {
    return switch (checked) {
      case Admission.Unconfirmed unconfirmed -> {
        Errors error = KafkaErrors.of(unconfirmed.result().reason());
        refuse(pending, i, served, batch, new ProduceOutcome.Failed(error, unconfirmed.message()));
        yield null;
      }
      case Admission.Refused refused -> {
        served.log().countInvalid();
        admission.report(
            refused,
            served.topic(),
            Limit.KAFKA_BATCH_BYTES,
            log.refusals(),
            pending.call.caller());
        refuse(pending, i, served, batch, failed(refused));
        yield null;
      }
      case Admission.Admitted admitted -> {
        short version = pending.call.version();
        if (version < ZSTD_SINCE
            && Compression.of(BatchHeader.attributes(batch, batch.position()))
                == Compression.ZSTD) {
          served.log().countInvalid();
          pending.fail(
              i,
              Errors.UNSUPPORTED_COMPRESSION_TYPE,
              "zstd needs Produce version " + ZSTD_SINCE + ", this is " + version);
          yield null;
        }
        yield admitted;
      }
    };
  }

  private static void refuse(
      Pending pending,
      int i,
      ProduceTarget.Open served,
      ByteBuffer batch,
      ProduceOutcome.Failed failed) {
    BatchInfo first = firstToComeAgain(batch, failed.error());
    if (first == null) {
      pending.finish(i, failed);
    } else {
      served.log().refused(first, () -> pending.finish(i, failed));
    }
  }

  private static ProduceOutcome.Failed failed(Admission.Refused refused) {
    List<BatchIndexAndErrorMessage> records = new ArrayList<>();
    if (refused instanceof Admission.Invalid invalid) {
      for (RecordValidation.RecordError record : invalid.records()) {
        records.add(
            new BatchIndexAndErrorMessage()
                .setBatchIndex(record.index())
                .setBatchIndexErrorMessage(record.message()));
      }
    }
    return new ProduceOutcome.Failed(KafkaErrors.of(refused), refused.message(), records, null);
  }

  /// A refused batch with which a producer begins and which it sends again, whole or in parts; or
  /// null.
  private static @Nullable BatchInfo firstToComeAgain(ByteBuffer batch, Errors error) {
    int position = batch.position();
    // A retry is certain, so this also holds for a producer that begins in mid-sequence.
    boolean isRetried = error == Errors.REQUEST_TIMED_OUT;
    boolean comesAgain =
        isRetried || error == Errors.MESSAGE_TOO_LARGE || error == Errors.CORRUPT_MESSAGE;
    if (!comesAgain
        || batch.remaining() < BatchHeader.SIZE_BYTES
        || BatchHeader.producerId(batch, position) < 0
        || (!isRetried && BatchHeader.baseSequence(batch, position) != 0)) {
      return null;
    }
    return new BatchInfo(
        BatchHeader.SIZE_BYTES,
        1,
        0,
        BatchHeader.producerId(batch, position),
        BatchHeader.producerEpoch(batch, position),
        BatchHeader.baseSequence(batch, position));
  }

  /// A request whose appends are under way. Results arrive from threads of the log in any order;
  /// whoever brings the last one, or the deadline, has it answered.
  private final class Pending {
    private final Call<ProduceRequest> call;
    private final @Nullable TransactionalWrite write;
    private final List<ProduceItem> items = new ArrayList<>();
    private final AtomicReferenceArray<@Nullable ProduceOutcome> outcomes;

    /// One more than there are parts, so that it is not finished before all were begun.
    private final AtomicInteger missing;

    private final Map<PartitionId, Integer> firstItems = new HashMap<>();
    private final Admission.Request entry;
    private final @Nullable String rack;
    private final ProduceReply reply;

    Pending(Call<ProduceRequest> call) {
      this.call = call;
      rack = ClientRack.of(call);
      entry = admission.request(subject -> new SchemaRights(access, call.caller()).maySee(subject));
      String id = call.request().transactionalId();
      write =
          id == null
              ? null
              : new TransactionalWrite(id, call.version() >= TransactionErrors.PRODUCE_ADDS_SINCE);
      for (TopicProduceData topic : call.request().data().topicData()) {
        for (PartitionProduceData partition : topic.partitionData()) {
          items.add(new ProduceItem(topic.name(), topic.topicId(), partition));
        }
      }
      outcomes = new AtomicReferenceArray<>(items.size());
      missing = new AtomicInteger(items.size() + 1);
      reply = new ProduceReply(log, partitions, nearbyLeaders, call, items, outcomes);
    }

    int size() {
      return items.size();
    }

    boolean needsDecompression() {
      for (ProduceItem item : items) {
        if (Admission.needsDecompression(bytes(item.records()))) {
          return true;
        }
      }
      return false;
    }

    ProduceTarget find(int i) {
      ProduceItem item = items.get(i);
      Lookup lookup =
          call.version() >= ProduceItem.TOPIC_ID_SINCE
              ? partitions.find(call, item.topicId(), item.index())
              : partitions.find(call, item.topicName(), item.index());
      return ProduceTarget.of(
          log, call, rack, lookup, state -> item.topicIn(state, call.version()), item.index());
    }

    /// The writer counts what is relayed.
    void countByRack(ProduceTarget.Open target, int sizeBytes) {
      if (rack != null && !rack.isEmpty() && target.log() instanceof PartitionLog served) {
        NodeRecord self = log.metadata().node(log.nodeId());
        if (self != null && self.rack() != null) {
          served.countByRack(RackTraffic.PRODUCE, self.isOutsideRack(rack), sizeBytes);
        }
      }
    }

    boolean isSlow(int i, ProduceTarget target) {
      return target instanceof ProduceTarget.Open served && isSlow(i, served.topic());
    }

    boolean isSlow(int i, TopicRecord topic) {
      return admission.decodesValues(topic)
          || Admission.needsRecompression(topic, bytes(items.get(i).records()));
    }

    boolean isFirstOf(PartitionId id, int i) {
      Integer first = firstItems.putIfAbsent(id, i);
      return first == null || first == i;
    }

    void fail(int i, Errors error, @Nullable String message) {
      finish(i, new ProduceOutcome.Failed(error, message));
    }

    void fail(int i, Lookup.NotServed not) {
      finish(i, new ProduceOutcome.Failed(not.error(), not.error().message(), List.of(), not));
    }

    void answered(int i, PartitionId id, int epoch, BatchInfo info, AppendResult result) {
      AppendResult answer = rack == null ? result : overtaking.answer(id, info, result);
      finish(i, new ProduceOutcome.Answered(id, epoch, info.kind(), answer));
    }

    void finish(int i, ProduceOutcome outcome) {
      outcomes.set(i, outcome);
      countDown();
    }

    void begun() {
      // The log may give the request's memory back long before the answer: nothing here may keep
      // it.
      items.forEach(item -> item.part().setRecords(null));
      long timeoutNanos = Duration.ofMillis(Math.max(0, call.request().timeout())).toNanos();
      call.onDeadline(
          System.nanoTime() + timeoutNanos,
          call.request().acks() == 0
              // Without an answer nothing behind it on the connection gets one.
              ? () -> call.exchange().answer(reply.silenceOrHangup())
              : () -> call.answerInTurn(reply::response));
      countDown();
    }

    private void countDown() {
      if (missing.decrementAndGet() == 0) {
        call.run(this::respond);
      }
    }

    private void respond() {
      if (call.request().acks() == 0) {
        call.exchange().answer(reply.silenceOrHangup());
        return;
      }
      List<Vacancy> vacancies = new ArrayList<>(0);
      for (int i = 0; i < size(); i++) {
        if (outcomes.get(i) instanceof ProduceOutcome.Answered answered && answered.isNotWriter()) {
          vacancies.add(new Vacancy(answered.partition(), answered.epoch()));
        }
      }
      if (vacancies.isEmpty()) {
        answerWhenLeadersKnow();
      } else {
        // A writer refuses appends before the metadata names its successor.
        call.whenComplete(awaitLeaders(vacancies), (_, _) -> answerWhenLeadersKnow());
      }
    }

    /// Waits no longer than the request's own timeout.
    CompletableFuture<Void> awaitLeaders(List<Vacancy> vacancies) {
      return leaderWaits
          .await(vacancies)
          .orTimeout(Math.max(0, call.request().timeout()), TimeUnit.MILLISECONDS);
    }

    private void answerWhenLeadersKnow() {
      Set<NodeId> leaders = leadersElsewhere();
      if (leaders.isEmpty()) {
        call.answerInTurn(reply::response);
        return;
      }
      CompletableFuture<?>[] shown =
          leaders.stream()
              .map(leader -> log.awaitMetadata(leader).toCompletableFuture())
              .toArray(CompletableFuture[]::new);
      call.whenComplete(
          CompletableFuture.allOf(shown).orTimeout(HAND_OVER_MILLIS, TimeUnit.MILLISECONDS),
          (_, _) -> call.answerInTurn(reply::response));
    }

    /// Whom the answer sends the producer to. Right after a hand-over that node may not know of it
    /// yet, and would send the producer back.
    private Set<NodeId> leadersElsewhere() {
      Set<NodeId> leaders = new HashSet<>();
      MetadataState state = log.metadata();
      for (int i = 0; i < size(); i++) {
        Lookup.NotServed hint =
            switch (outcomes.get(i)) {
              case ProduceOutcome.Failed failed -> failed.hint();
              case ProduceOutcome.Answered answered when answered.isNotWriter() ->
                  partitions.notLeader(state, answered.partition());
              case null, default -> null;
            };
        if (hint != null && hint.leader() != null) {
          leaders.add(hint.leader().id());
        }
      }
      return leaders;
    }
  }
}
