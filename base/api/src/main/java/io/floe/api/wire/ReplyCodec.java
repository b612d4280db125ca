package io.floe.api.wire;

import io.floe.api.share.AcquiredRecords;
import io.floe.model.Exhaustive;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyPage;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Replies as bytes. The layout of each is in its line of `encode`; `decode` mirrors it.
///
/// Thread-safety: stateless. Errors: [WireException] from `decode`.
public final class ReplyCodec {
  private static final int WELCOME = 0x81;
  private static final int TOPICS = 0x82;
  private static final int PRODUCER_ID = 0x83;
  private static final int APPENDED = 0x84;
  private static final int APPEND_REFUSED = 0x85;
  private static final int APPEND_UNKNOWN = 0x86;
  private static final int LOCATED = 0x87;
  private static final int BATCHES = 0x88;
  private static final int AT_END = 0x89;
  private static final int NOT_READ = 0x8a;
  private static final int WOKEN = 0x8b;
  private static final int PONG = 0x8c;
  private static final int APPENDED_AT = 0x8d;
  private static final int BATCHES_WITH_ABORTS = 0x8e;
  private static final int COMMIT_DONE = 0x90;
  private static final int COMMITTED = 0x91;
  private static final int MEMBER = 0x92;
  private static final int GROUP_REFUSED = 0x93;
  private static final int MECHANISMS = 0xa0;
  private static final int CHALLENGE = 0xa1;
  private static final int AUTHENTICATED = 0xa2;
  private static final int DENIED = 0xa3;
  private static final int NEXT_PRODUCER = 0xb0;
  private static final int TRANSACTION_REFUSED = 0xb1;
  private static final int SHARE_OPENED = 0xc0;
  private static final int ACQUIRED = 0xc1;
  private static final int ACKNOWLEDGED = 0xc2;
  private static final int SHARE_REFUSED = 0xc3;
  private static final int CONFLICT = 0xd0;
  private static final int KEYS_DESCRIBED = 0xd1;
  private static final int KEY_READ = 0xd2;
  private static final int KEY_NOT_READ = 0xd3;
  private static final int FAILED = 0xff;

  private static final int TOPIC_BYTES_MIN = 16 + 2 + 4 + 4;
  private static final int NODE_BYTES_MIN = 4 + 2 + 4;
  private static final int TOPIC_ID_BYTES = 16;
  private static final int ABORT_BYTES = 3 * 8;

  private static final Reply.ReadError[] READ_ERRORS = Reply.ReadError.values();
  private static final Reply.Refusal[] REFUSALS = Reply.Refusal.values();
  private static final Reply.Denial[] DENIALS = Reply.Denial.values();

  private ReplyCodec() {}

  /// A reply with its correlation.
  public record Received(int correlation, Reply reply) {}

  public static Frame encode(int correlation, Reply reply) {
    Fields.Writer body = new Fields.Writer();
    if (reply instanceof Reply.Welcome welcome) {
      return Frame.of(
          WELCOME,
          correlation,
          body.int16(welcome.version())
              .text(welcome.clusterId())
              .int32(welcome.node().value())
              .int32(welcome.frameBytesMax()));
    } else if (reply instanceof Reply.Mechanisms mechanisms) {
      body.int32(mechanisms.names().size());
      mechanisms.names().forEach(body::text);
      return Frame.of(MECHANISMS, correlation, body);
    } else if (reply instanceof Reply.Challenge challenge) {
      return Frame.of(CHALLENGE, correlation, body.text(challenge.message()));
    } else if (reply instanceof Reply.Authenticated done) {
      return Frame.of(
          AUTHENTICATED, correlation, body.text(done.message()).int64(done.sessionMillis()));
    } else if (reply instanceof Reply.Denied denied) {
      return Frame.of(
          DENIED, correlation, body.choice(DENIALS, denied.reason()).text(denied.message()));
    } else if (reply instanceof Reply.Topics topics) {
      return Frame.of(TOPICS, correlation, topics(body, topics));
    } else if (reply instanceof Reply.ProducerId given) {
      return Frame.of(PRODUCER_ID, correlation, body.int64(given.id()));
    } else if (reply instanceof Reply.Appended appended) {
      body.int64(appended.baseOffset())
          .int64(appended.logStartOffset())
          .flag(appended.isDuplicate());
      return appended.logAppendTime() == -1
          ? Frame.of(APPENDED, correlation, body)
          : Frame.of(APPENDED_AT, correlation, body.int64(appended.logAppendTime()));
    } else if (reply instanceof Reply.AppendRefused refused) {
      return Frame.of(
          APPEND_REFUSED,
          correlation,
          body.choice(REFUSALS, refused.reason()).text(refused.message()));
    } else if (reply instanceof Reply.AppendUnknown unknown) {
      return Frame.of(APPEND_UNKNOWN, correlation, body.text(unknown.message()));
    } else if (reply instanceof Reply.Located located) {
      return Frame.of(LOCATED, correlation, body.int64(located.offset()).int32(located.epoch()));
    } else if (reply instanceof Reply.Batches batches) {
      ByteBuffer bytes = batches.bytes().duplicate();
      return new Frame(
          batchesHead(
              correlation,
              batches.endOffset(),
              batches.nextOffset(),
              batches.aborts(),
              bytes.remaining()),
          bytes);
    } else if (reply instanceof Reply.AtEnd atEnd) {
      return Frame.of(AT_END, correlation, body.int64(atEnd.endOffset()));
    } else if (reply instanceof Reply.NotRead not) {
      return Frame.of(
          NOT_READ,
          correlation,
          body.choice(READ_ERRORS, not.error())
              .int64(not.logStartOffset())
              .int64(not.endOffset())
              .int64(not.logEndOffset())
              .text(not.message()));
    } else if (reply instanceof Reply.Woken) {
      return Frame.of(WOKEN, correlation, body);
    } else if (reply instanceof Reply.Pong) {
      return Frame.of(PONG, correlation, body);
    } else if (reply instanceof Reply.CommitDone done) {
      return Frame.of(COMMIT_DONE, correlation, GroupFields.result(body, done.result()));
    } else if (reply instanceof Reply.Committed found) {
      return Frame.of(COMMITTED, correlation, GroupFields.committed(body, found.offsets()));
    } else if (reply instanceof Reply.Member member) {
      return Frame.of(MEMBER, correlation, GroupFields.membership(body, member.membership()));
    } else if (reply instanceof Reply.GroupRefused refused) {
      return Frame.of(
          GROUP_REFUSED,
          correlation,
          GroupFields.error(body, refused.error()).text(refused.message()));
    } else if (reply instanceof Reply.NextProducer next) {
      return Frame.of(NEXT_PRODUCER, correlation, body.producer(next.producer()));
    } else if (reply instanceof Reply.TransactionRefused refused) {
      return Frame.of(
          TRANSACTION_REFUSED,
          correlation,
          body.text(refused.error().name()).text(refused.message()));
    } else if (reply instanceof Reply.ShareOpened opened) {
      return Frame.of(SHARE_OPENED, correlation, body.int32(opened.session()));
    } else if (reply instanceof Reply.Acquired acquired) {
      ShareFields.ranges(body.int32(acquired.lockMillis()), acquired.records().ranges());
      return Frame.of(ACQUIRED, correlation, body, acquired.records().batches());
    } else if (reply instanceof Reply.Acknowledged done) {
      return Frame.of(ACKNOWLEDGED, correlation, body.int32(done.lockMillis()));
    } else if (reply instanceof Reply.ShareRefused refused) {
      return Frame.of(
          SHARE_REFUSED, correlation, body.text(refused.error().name()).text(refused.message()));
    } else if (reply instanceof Reply.Conflict refused) {
      return Frame.of(CONFLICT, correlation, KeyFields.conflict(body, refused.conflict()));
    } else if (reply instanceof Reply.KeysDescribed described) {
      return Frame.of(KEYS_DESCRIBED, correlation, KeyFields.layout(body, described.layout()));
    } else if (reply instanceof Reply.KeyRead read) {
      KeyPage page = read.page();
      return Frame.of(
          KEY_READ,
          correlation,
          body.int64(page.nextOffset()).flag(page.hasMore()),
          page.batches());
    } else if (reply instanceof Reply.KeyNotRead not) {
      return Frame.of(
          KEY_NOT_READ, correlation, body.choice(KeyFields.ERRORS, not.kind()).text(not.message()));
    } else if (reply instanceof Reply.Failed failed) {
      return Frame.of(FAILED, correlation, body.flag(failed.isFatal()).text(failed.message()));
    }
    throw Exhaustive.unhandled(Reply.class, reply);
  }

  /// Head of a [Reply.Batches] whose bytes are sent from where they lie.
  public static ByteBuffer batchesHead(
      int correlation,
      long endOffset,
      long nextOffset,
      List<AbortedTransaction> aborts,
      int sizeBytes) {
    Fields.Writer body = new Fields.Writer().int64(endOffset).int64(nextOffset);
    if (aborts.isEmpty()) {
      return Frame.head(BATCHES, correlation, body, sizeBytes);
    }
    body.int32(aborts.size());
    for (AbortedTransaction abort : aborts) {
      body.int64(abort.producerId()).int64(abort.firstOffset()).int64(abort.lastOffset());
    }
    return Frame.head(BATCHES_WITH_ABORTS, correlation, body, sizeBytes);
  }

  private static List<AbortedTransaction> aborts(Fields.Reader in) {
    List<AbortedTransaction> aborts = new ArrayList<>();
    for (int left = in.count("aborts", ABORT_BYTES); left > 0; left--) {
      aborts.add(new AbortedTransaction(in.int64(), in.int64(), in.int64()));
    }
    return aborts;
  }

  /// An error that this version does not know is not retried.
  private static Reply transactionRefused(String name, String message) {
    for (TransactionError error : TransactionError.values()) {
      if (error.name().equals(name)) {
        return new Reply.TransactionRefused(error, message);
      }
    }
    return new Reply.TransactionRefused(TransactionError.INVALID_REQUEST, name + ": " + message);
  }

  private static Fields.Writer topics(Fields.Writer body, Reply.Topics topics) {
    body.int64(topics.version()).flag(topics.hasMore()).int32(topics.nodes().size());
    for (Reply.Node node : topics.nodes()) {
      body.int32(node.id().value()).text(node.host()).int32(node.port());
    }
    body.int32(topics.changed().size());
    for (Reply.Topic topic : topics.changed()) {
      body.topicId(topic.id())
          .text(topic.name())
          .int32(topic.batchBytesMax())
          .int32(topic.writers().size());
      topic.writers().forEach(body::int32);
    }
    body.int32(topics.gone().size());
    topics.gone().forEach(body::topicId);
    return body;
  }

  private static Reply.Topics topics(Fields.Reader in) {
    long version = in.int64();
    boolean hasMore = in.flag();
    List<Reply.Node> nodes = new ArrayList<>();
    for (int left = in.count("nodes", NODE_BYTES_MIN); left > 0; left--) {
      nodes.add(new Reply.Node(node(in), in.text(), in.notNegative("port")));
    }
    List<Reply.Topic> changed = new ArrayList<>();
    for (int left = in.count("topics", TOPIC_BYTES_MIN); left > 0; left--) {
      TopicId id = in.topicId();
      String name = in.text();
      int batchBytesMax = in.notNegative("batchBytesMax");
      int partitions = in.count("partitions", 4);
      List<Integer> writers = new ArrayList<>(partitions);
      for (int i = 0; i < partitions; i++) {
        writers.add(in.int32());
      }
      changed.add(new Reply.Topic(id, name, batchBytesMax, writers));
    }
    List<TopicId> gone = new ArrayList<>();
    for (int left = in.count("deleted topics", TOPIC_ID_BYTES); left > 0; left--) {
      gone.add(in.topicId());
    }
    return new Reply.Topics(version, hasMore, nodes, changed, gone);
  }

  private static Reply.Mechanisms mechanisms(Fields.Reader in) {
    List<String> names = new ArrayList<>();
    for (int left = in.count("mechanisms", 2); left > 0; left--) {
      names.add(in.text());
    }
    return new Reply.Mechanisms(names);
  }

  private static NodeId node(Fields.Reader in) {
    return new NodeId(in.notNegative("node"));
  }

  /// A reply from its frame.
  ///
  /// @param frame what follows the length field; the bytes of [Reply.Batches] are a view of it
  public static Received decode(ByteBuffer frame) {
    Fields.Reader in = new Fields.Reader(frame);
    int type = in.int8() & 0xff;
    int correlation = in.int32();
    Reply reply =
        switch (type) {
          case WELCOME ->
              new Reply.Welcome(in.int16(), in.text(), node(in), in.notNegative("frameBytesMax"));
          case MECHANISMS -> mechanisms(in);
          case CHALLENGE -> new Reply.Challenge(in.text());
          case AUTHENTICATED -> new Reply.Authenticated(in.text(), in.int64());
          case DENIED -> new Reply.Denied(in.choice(DENIALS, "denial"), in.text());
          case TOPICS -> topics(in);
          case PRODUCER_ID -> new Reply.ProducerId(in.int64());
          case APPENDED -> new Reply.Appended(in.int64(), in.int64(), in.flag());
          case APPENDED_AT ->
              new Reply.Appended(
                  in.int64(), in.int64(), in.flag(), in.notNegativeLong("logAppendTime"));
          case APPEND_REFUSED -> new Reply.AppendRefused(in.choice(REFUSALS, "refusal"), in.text());
          case APPEND_UNKNOWN -> new Reply.AppendUnknown(in.text());
          case LOCATED -> new Reply.Located(in.notNegativeLong("offset"), in.int32());
          case BATCHES -> new Reply.Batches(in.int64(), in.int64(), in.rest());
          case BATCHES_WITH_ABORTS ->
              new Reply.Batches(in.int64(), in.int64(), aborts(in), in.rest());
          case AT_END -> new Reply.AtEnd(in.int64());
          case NOT_READ ->
              new Reply.NotRead(
                  in.choice(READ_ERRORS, "error"), in.int64(), in.int64(), in.int64(), in.text());
          case WOKEN -> new Reply.Woken();
          case PONG -> new Reply.Pong();
          case COMMIT_DONE -> new Reply.CommitDone(GroupFields.result(in));
          case COMMITTED -> new Reply.Committed(GroupFields.committed(in));
          case MEMBER -> new Reply.Member(GroupFields.membership(in));
          case GROUP_REFUSED -> new Reply.GroupRefused(GroupFields.error(in), in.text());
          case NEXT_PRODUCER -> new Reply.NextProducer(in.producer());
          case TRANSACTION_REFUSED -> transactionRefused(in.text(), in.text());
          case SHARE_OPENED -> new Reply.ShareOpened(in.int32());
          case ACQUIRED ->
              new Reply.Acquired(
                  in.notNegative("lockMillis"),
                  new AcquiredRecords(ShareFields.ranges(in), in.rest()));
          case ACKNOWLEDGED -> new Reply.Acknowledged(in.notNegative("lockMillis"));
          case SHARE_REFUSED -> ShareFields.refused(in.text(), in.text());
          case CONFLICT -> new Reply.Conflict(KeyFields.conflict(in));
          case KEYS_DESCRIBED -> new Reply.KeysDescribed(KeyFields.layout(in));
          case KEY_READ ->
              new Reply.KeyRead(
                  new KeyPage(in.notNegativeLong("nextOffset"), in.flag(), in.rest()));
          case KEY_NOT_READ ->
              new Reply.KeyNotRead(in.choice(KeyFields.ERRORS, "error"), in.text());
          case FAILED -> new Reply.Failed(in.flag(), in.text());
          default -> throw new WireException("unknown reply type " + type);
        };
    in.end();
    return new Received(correlation, reply);
  }
}
