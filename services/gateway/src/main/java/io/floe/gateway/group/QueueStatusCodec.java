package io.floe.gateway.group;

import io.floe.api.share.QueueStatus;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.share.RecordState;
import io.floe.model.share.ShareStatus;
import io.floe.model.share.ShareStatus.Blocker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The messages of [io.floe.api.peer.PeerService#SHARE_STATUS].
///
/// ```
///   request:   format 1 | group text | partition…
///   response:  (partition | is loaded 1 | status?)…
///   partition: topic id 16 | index 4
///   status:    start offset 8 | available 4 | acquired 4 | delayed 4 | blocked 4 | archiving 4
///              | is full 1 | problem text? | count 1 | blocker…
///   blocker:   offset 8 | state text | deliveries 4 | member text? | remaining ms 8
///              | blocked 4 | key bytes?
/// ```
///
/// A flag precedes each optional field. A response omits the partitions that the node could not
/// report in time, and is empty if the node does not know the format. [QueueTopicSurvey] has format
/// 2.
///
/// Errors: `MalformedBytes`.
final class QueueStatusCodec {
  private static final int FORMAT = 1;

  /// Clients choose their member ids, of up to 32 KB. Kafka's have 22 characters.
  private static final int MEMBER_CHARS_MAX = 128;

  private static final int PROBLEM_CHARS_MAX = 1_000;

  record Request(String groupId, List<PartitionId> partitions) {}

  private QueueStatusCodec() {}

  static byte[] encode(Request request) {
    ByteWriter out = new ByteWriter().u8(FORMAT).text(request.groupId());
    request.partitions().forEach(partition -> write(out, partition));
    return out.toBytes();
  }

  /// A request in another format has no partitions.
  static Request decodeRequest(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != FORMAT) {
      return new Request("", List.of());
    }
    Request request = new Request(in.text(), new ArrayList<>());
    while (in.hasMore()) {
      request.partitions().add(partition(in));
    }
    return request;
  }

  static byte[] encode(Map<PartitionId, Optional<QueueStatus>> statuses) {
    ByteWriter out = new ByteWriter();
    statuses.forEach(
        (partition, status) -> {
          write(out, partition);
          out.flag(status.isPresent());
          status.ifPresent(loaded -> write(out, loaded));
        });
    return out.toBytes();
  }

  static Map<PartitionId, Optional<QueueStatus>> decodeResponse(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    Map<PartitionId, Optional<QueueStatus>> statuses = new HashMap<>();
    while (in.hasMore()) {
      statuses.put(partition(in), in.flag() ? Optional.of(status(in)) : Optional.empty());
    }
    return statuses;
  }

  private static void write(ByteWriter out, QueueStatus status) {
    ShareStatus records = status.records();
    out.i64(records.startOffset()).i32(records.available()).i32(records.acquired());
    out.i32(records.delayed()).i32(records.blocked()).i32(records.archiving());
    out.flag(records.isFull());
    write(out, status.problem(), PROBLEM_CHARS_MAX);
    out.u8(records.blockers().size());
    for (Blocker blocker : records.blockers()) {
      out.i64(blocker.offset()).text(blocker.state().name()).i32(blocker.deliveryCount());
      write(out, blocker.memberId(), MEMBER_CHARS_MAX);
      out.i64(blocker.remainingMillis()).i32(blocker.blockedCount());
      byte[] key = status.keys().get(blocker.offset());
      out.flag(key != null);
      if (key != null) {
        out.bytes(key);
      }
    }
  }

  private static QueueStatus status(ByteReader in) {
    long startOffset = in.i64();
    int available = in.i32();
    int acquired = in.i32();
    int delayed = in.i32();
    int blocked = in.i32();
    int archiving = in.i32();
    boolean isFull = in.flag();
    String problem = optionalText(in);
    List<Blocker> blockers = new ArrayList<>();
    Map<Long, byte[]> keys = new HashMap<>();
    for (int left = in.u8(); left > 0; left--) {
      long offset = in.i64();
      RecordState state = RecordState.valueOf(in.text());
      blockers.add(new Blocker(offset, state, in.i32(), optionalText(in), in.i64(), in.i32()));
      if (in.flag()) {
        keys.put(offset, in.bytes());
      }
    }
    return new QueueStatus(
        new ShareStatus(
            startOffset, available, acquired, delayed, blocked, archiving, isFull, blockers),
        keys,
        problem);
  }

  private static void write(ByteWriter out, @Nullable String text, int charsMax) {
    out.flag(text != null);
    if (text != null) {
      out.text(text.length() <= charsMax ? text : text.substring(0, charsMax) + "…");
    }
  }

  private static @Nullable String optionalText(ByteReader in) {
    return in.flag() ? in.text() : null;
  }

  private static void write(ByteWriter out, PartitionId partition) {
    UUID topic = partition.topic().value();
    out.i64(topic.getMostSignificantBits()).i64(topic.getLeastSignificantBits());
    out.i32(partition.index());
  }

  private static PartitionId partition(ByteReader in) {
    return new PartitionId(new TopicId(new UUID(in.i64(), in.i64())), in.i32());
  }
}
