package io.floe.http.v1.records;

import io.floe.api.log.Admission;
import io.floe.api.producer.OwnProducer;
import io.floe.api.security.SchemaRights;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Makes the record that a dead letter is replayed as, and checks that its topic takes it from the
/// caller.
///
/// Thread-safety: the thread of the request.
final class ReplayCopies {
  static final String HEADER = "floe.replayed.from";

  /// By how much a producer's clock may be ahead of the nodes'.
  private static final long SKEW_MILLIS = 1_000;

  record Copy(long letterOffset, TopicRecord topic, int partition, OwnProducer.Entry entry) {}

  /// A letter cannot be replayed, for the reason in the message.
  static final class Unfit extends Exception {
    @Serial private static final long serialVersionUID = 1L;

    Unfit(String reason) {
      super(reason, null, false, false);
    }
  }

  private final Call call;
  private final TopicRecord letters;
  private final Admission.Request admission;

  ReplayCopies(Call call, TopicRecord letters) {
    this.call = call;
    this.letters = letters;
    admission =
        Admission.of(call.node().log())
            .request(new SchemaRights(call.access(), call.caller())::maySee);
  }

  Copy of(RecordCopy letter) throws Unfit {
    requireWhole(letter);
    DeadLetterOrigin origin = DeadLetterOrigin.of(letter);
    if (origin == null) {
      throw new Unfit("no header names its topic and partition");
    }
    TopicRecord topic = target(origin);
    RecordCopy source = origin.lacksCopy(letter) ? original(topic, origin, letter) : letter;
    String place = letters.name() + "/" + letter.partition() + "/" + letter.offset();
    OwnProducer.Entry entry =
        origin.restore(
            source,
            call.node().log().clock().now().latestMillis(),
            new RecordHeader(HEADER, StandardCharsets.UTF_8.encode(place)));
    requireAdmitted(topic, origin.partition(), entry, source.compression());
    return new Copy(letter.offset(), topic, origin.partition(), entry);
  }

  private TopicRecord target(DeadLetterOrigin origin) throws Unfit {
    String name = "its topic " + Problem.quote(origin.topic());
    requireRight(AclOperation.WRITE, origin);
    TopicRecord topic = call.metadata().topic(origin.topic());
    if (topic == null || topic.partition(origin.partition()) == null) {
      throw new Unfit(
          name + (topic == null ? " does not exist" : " has no partition " + origin.partition()));
    }
    if (topic.id().equals(letters.id())) {
      throw new Unfit(name + " is the dead-letter topic itself");
    }
    if (call.metadata().mirrors().mirrored(topic.id()) != null) {
      throw new Unfit(name + " is mirrored, and takes no writes");
    }
    if (ScheduleConfigs.target(topic) != null) {
      throw new Unfit(name + " is a schedule topic");
    }
    if (KeyConfigs.isVersioned(topic)) {
      throw new Unfit(name + " is versioned, and takes no transactions");
    }
    if (topic.isSyncedLater()) {
      throw new Unfit(name + " has floe.durability=written, and takes no transactions");
    }
    return topic;
  }

  private void requireRight(AclOperation operation, DeadLetterOrigin origin) throws Unfit {
    if (!call.access().authorize(call.caller(), operation, Resource.topic(origin.topic()))) {
      throw new Unfit("it needs " + operation + " on its topic " + Problem.quote(origin.topic()));
    }
  }

  private RecordCopy original(TopicRecord topic, DeadLetterOrigin origin, RecordCopy letter)
      throws Unfit {
    requireRight(AclOperation.READ, origin);
    ReadOptions one = ReadOptions.whole(1, null).uncommitted();
    MergedRead read =
        new MergedRead(
            call.asMember(),
            topic,
            Map.of(origin.partition(), Start.offset(Math.max(0, origin.offset()))),
            Leaders.UNTIL_FAILOVER);
    read.run(one, 0);
    read.partitions().require(origin.partition());
    RecordCopy record = read.records().isEmpty() ? null : read.records().getFirst();
    if (record == null || record.offset() != origin.offset()) {
      throw new Unfit(
          "it has no copy of its record, and the record is no longer in " + topic.name());
    }
    if (record.timestamp() - SKEW_MILLIS > letter.timestamp()) {
      throw new Unfit(
          "it has no copy of its record, and the one at its offset is newer; "
              + topic.name()
              + " may have been created again");
    }
    requireWhole(record);
    return record;
  }

  private static void requireWhole(RecordCopy record) throws Unfit {
    if (record.isTruncated()) {
      throw new Unfit("it has more than " + ReadOptions.BYTES_MAX + " bytes");
    }
  }

  private void requireAdmitted(
      TopicRecord topic, int partition, OwnProducer.Entry entry, Compression compression)
      throws Unfit {
    ByteBuffer batch =
        new BatchBuilder(compression, Integer.MAX_VALUE)
            .append(entry.timestamp(), entry.key(), entry.value(), entry.headers())
            .build();
    switch (admission.admit(topic, partition, batch, null)) {
      case Admission.Admitted _ -> {}
      case Admission.Unconfirmed unconfirmed -> throw Problem.unavailable(unconfirmed.message());
      case Admission.Refused refused ->
          throw new Unfit(topic.name() + " refuses it: " + refused.message());
    }
  }
}
