package io.floe.api.wire;

import io.floe.model.Exhaustive;
import io.floe.model.transaction.Isolation;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Requests as bytes. The layout of each is in its line of `encode`; `decode` mirrors it.
///
/// Thread-safety: stateless. Errors: [WireException] from `decode`.
public final class RequestCodec {
  private static final int HELLO = 0x01;
  private static final int TOPICS = 0x02;
  private static final int PRODUCER_ID = 0x03;
  private static final int PRODUCE = 0x04;
  private static final int LOCATE = 0x05;
  private static final int FETCH = 0x06;
  private static final int AWAIT = 0x07;
  private static final int CANCEL = 0x08;
  private static final int PING = 0x09;
  private static final int AUTHENTICATE = 0x0a;
  private static final int CHECK_TOPIC = 0x0b;
  private static final int ISOLATED_LOCATE = 0x0c;
  private static final int ISOLATED_FETCH = 0x0d;
  private static final int ISOLATED_AWAIT = 0x0e;
  private static final int COMMIT = 0x10;
  private static final int COMMITTED = 0x11;
  private static final int HEARTBEAT = 0x12;
  private static final int INIT_TRANSACTIONS = 0x30;
  private static final int TRANSACTIONAL_PRODUCE = 0x31;
  private static final int COMMIT_IN_TRANSACTION = 0x32;
  private static final int END_TRANSACTION = 0x33;
  private static final int SHARE_HEARTBEAT = 0x40;
  private static final int SHARE_OPEN = 0x41;
  private static final int SHARE_FETCH = 0x42;
  private static final int SHARE_AWAIT = 0x43;
  private static final int SHARE_ACKNOWLEDGE = 0x44;
  private static final int SHARE_CLOSE = 0x45;
  private static final int DESCRIBE_KEYS = 0x50;
  private static final int READ_KEY = 0x51;

  private static final Request.Position[] POSITIONS = Request.Position.values();
  private static final Isolation[] ISOLATIONS = {
    Isolation.READ_UNCOMMITTED, Isolation.READ_COMMITTED
  };

  private RequestCodec() {}

  /// A request with its correlation.
  public record Received(int correlation, Request request) {}

  public static Frame encode(int correlation, Request request) {
    Fields.Writer body = new Fields.Writer();
    if (request instanceof Request.Hello hello) {
      return Frame.of(
          HELLO,
          correlation,
          body.int32(Wire.MAGIC)
              .int16(hello.versionMin())
              .int16(hello.versionMax())
              .text(hello.client()));
    } else if (request instanceof Request.Authenticate step) {
      return Frame.of(AUTHENTICATE, correlation, body.text(step.mechanism()).text(step.message()));
    } else if (request instanceof Request.CheckTopic check) {
      return Frame.of(CHECK_TOPIC, correlation, body.text(check.name()));
    } else if (request instanceof Request.Topics topics) {
      return Frame.of(TOPICS, correlation, body.flag(topics.mayWait()));
    } else if (request instanceof Request.ProducerId) {
      return Frame.of(PRODUCER_ID, correlation, body);
    } else if (request instanceof Request.Produce produce) {
      String id = produce.transactionalId();
      body.partition(produce.partition());
      return id == null
          ? Frame.of(PRODUCE, correlation, body, produce.batch())
          : Frame.of(TRANSACTIONAL_PRODUCE, correlation, body.text(id), produce.batch());
    } else if (request instanceof Request.Locate locate) {
      return read(
          locate,
          LOCATE,
          ISOLATED_LOCATE,
          correlation,
          body.partition(locate.partition())
              .choice(POSITIONS, locate.position())
              .int64(locate.timestamp()));
    } else if (request instanceof Request.Fetch fetch) {
      return read(
          fetch,
          FETCH,
          ISOLATED_FETCH,
          correlation,
          body.partition(fetch.partition())
              .int64(fetch.offset())
              .int32(fetch.epoch())
              .int32(fetch.bytesMax()));
    } else if (request instanceof Request.Await await) {
      return read(
          await,
          AWAIT,
          ISOLATED_AWAIT,
          correlation,
          body.partition(await.partition()).int64(await.offset()));
    } else if (request instanceof Request.Cancel) {
      return Frame.of(CANCEL, correlation, body);
    } else if (request instanceof Request.Ping) {
      return Frame.of(PING, correlation, body);
    } else if (request instanceof Request.Commit commit) {
      return Frame.of(COMMIT, correlation, GroupFields.commit(body, commit.commit()));
    } else if (request instanceof Request.Committed committed) {
      return Frame.of(COMMITTED, correlation, GroupFields.query(body, committed.query()));
    } else if (request instanceof Request.Heartbeat beat) {
      return Frame.of(HEARTBEAT, correlation, GroupFields.heartbeat(body, beat.heartbeat()));
    } else if (request instanceof Request.InitTransactions init) {
      return Frame.of(
          INIT_TRANSACTIONS,
          correlation,
          body.text(init.transactionalId()).int32(init.timeoutMillis()));
    } else if (request instanceof Request.CommitInTransaction commit) {
      body.text(commit.transactionalId()).producer(commit.producer());
      return Frame.of(
          COMMIT_IN_TRANSACTION, correlation, GroupFields.commit(body, commit.commit()));
    } else if (request instanceof Request.EndTransaction end) {
      body.text(end.transactionalId()).producer(end.producer()).flag(end.isCommit());
      return Frame.of(END_TRANSACTION, correlation, body);
    } else if (request instanceof Request.ShareHeartbeat beat) {
      return Frame.of(SHARE_HEARTBEAT, correlation, GroupFields.heartbeat(body, beat.heartbeat()));
    } else if (request instanceof Request.ShareOpen open) {
      return Frame.of(SHARE_OPEN, correlation, body.text(open.groupId()).text(open.memberId()));
    } else if (request instanceof Request.ShareFetch fetch) {
      body.int32(fetch.session()).partition(fetch.partition());
      return Frame.of(
          SHARE_FETCH, correlation, body.int32(fetch.recordsMax()).int32(fetch.bytesMax()));
    } else if (request instanceof Request.ShareAwait await) {
      return Frame.of(
          SHARE_AWAIT, correlation, body.int32(await.session()).partition(await.partition()));
    } else if (request instanceof Request.ShareAcknowledge acknowledge) {
      body.int32(acknowledge.session()).partition(acknowledge.partition());
      return Frame.of(
          SHARE_ACKNOWLEDGE,
          correlation,
          ShareFields.acknowledgements(body, acknowledge.acknowledgements()));
    } else if (request instanceof Request.ShareClose close) {
      return Frame.of(SHARE_CLOSE, correlation, body.int32(close.session()));
    } else if (request instanceof Request.DescribeKeys describe) {
      return Frame.of(DESCRIBE_KEYS, correlation, body.partition(describe.partition()));
    } else if (request instanceof Request.ReadKey read) {
      return Frame.of(
          READ_KEY, correlation, KeyFields.query(body.partition(read.partition()), read.query()));
    }
    throw Exhaustive.unhandled(Request.class, request);
  }

  /// A read with an isolation level has a type of its own, and the level as its last field.
  private static Frame read(
      Request.Read read, int type, int isolatedType, int correlation, Fields.Writer body) {
    Isolation isolation = read.isolation();
    return isolation == null
        ? Frame.of(type, correlation, body)
        : Frame.of(isolatedType, correlation, body.choice(ISOLATIONS, isolation));
  }

  private static @Nullable Isolation isolation(Fields.Reader in, boolean isPresent) {
    return isPresent ? in.choice(ISOLATIONS, "isolation") : null;
  }

  private static String transactionalId(Fields.Reader in) {
    return GroupFields.needed(in, "transactional id");
  }

  /// A request from its frame.
  ///
  /// @param frame what follows the length field; the batch of a produce is a view of it
  public static Received decode(ByteBuffer frame) {
    Fields.Reader in = new Fields.Reader(frame);
    int type = in.int8() & 0xff;
    int correlation = in.int32();
    Request request =
        switch (type) {
          case HELLO -> {
            int magic = in.int32();
            if (magic != Wire.MAGIC) {
              throw new WireException(
                  "the first bytes are not those of a Floe client: " + Integer.toHexString(magic));
            }
            yield new Request.Hello(in.int16(), in.int16(), in.text());
          }
          case AUTHENTICATE -> new Request.Authenticate(in.text(), in.text());
          case CHECK_TOPIC -> new Request.CheckTopic(in.text());
          case TOPICS -> new Request.Topics(in.flag());
          case PRODUCER_ID -> new Request.ProducerId();
          case PRODUCE -> new Request.Produce(in.partition(), in.rest());
          case TRANSACTIONAL_PRODUCE ->
              new Request.Produce(in.partition(), transactionalId(in), in.rest());
          case LOCATE, ISOLATED_LOCATE ->
              new Request.Locate(
                  in.partition(),
                  in.choice(POSITIONS, "position"),
                  in.int64(),
                  isolation(in, type == ISOLATED_LOCATE));
          case FETCH, ISOLATED_FETCH ->
              new Request.Fetch(
                  in.partition(),
                  in.notNegativeLong("offset"),
                  in.int32(),
                  in.notNegative("bytesMax"),
                  isolation(in, type == ISOLATED_FETCH));
          case AWAIT, ISOLATED_AWAIT ->
              new Request.Await(
                  in.partition(),
                  in.notNegativeLong("offset"),
                  isolation(in, type == ISOLATED_AWAIT));
          case CANCEL -> new Request.Cancel();
          case PING -> new Request.Ping();
          case COMMIT -> new Request.Commit(GroupFields.commit(in));
          case COMMITTED -> new Request.Committed(GroupFields.query(in));
          case HEARTBEAT -> new Request.Heartbeat(GroupFields.heartbeat(in));
          case INIT_TRANSACTIONS -> new Request.InitTransactions(transactionalId(in), in.int32());
          case COMMIT_IN_TRANSACTION ->
              new Request.CommitInTransaction(
                  transactionalId(in), in.producer(), GroupFields.commit(in));
          case END_TRANSACTION ->
              new Request.EndTransaction(transactionalId(in), in.producer(), in.flag());
          case SHARE_HEARTBEAT -> new Request.ShareHeartbeat(GroupFields.heartbeat(in));
          case SHARE_OPEN ->
              new Request.ShareOpen(
                  GroupFields.needed(in, "group"), GroupFields.needed(in, "member"));
          case SHARE_FETCH ->
              new Request.ShareFetch(
                  in.int32(),
                  in.partition(),
                  ShareFields.recordsMax(in),
                  in.notNegative("bytesMax"));
          case SHARE_AWAIT -> new Request.ShareAwait(in.int32(), in.partition());
          case SHARE_ACKNOWLEDGE ->
              new Request.ShareAcknowledge(
                  in.int32(), in.partition(), ShareFields.acknowledgements(in));
          case SHARE_CLOSE -> new Request.ShareClose(in.int32());
          case DESCRIBE_KEYS -> new Request.DescribeKeys(in.partition());
          case READ_KEY -> new Request.ReadKey(in.partition(), KeyFields.query(in));
          default -> throw new WireException("unknown request type " + type);
        };
    in.end();
    return new Received(correlation, request);
  }
}
