package io.floe.gateway.group;

import static io.floe.model.bytes.Formats.BYTES;
import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.entry;
import static io.floe.model.bytes.MessageFormats.map;
import static io.floe.model.bytes.MessageFormats.named;
import static io.floe.model.bytes.MessageFormats.untilEnd;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.api.share.QueueStatus;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.share.RecordState;
import io.floe.model.share.ShareStatus;
import io.floe.model.share.ShareStatus.Blocker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The messages of [QueueStatuses]. A response omits the partitions that the node could not report
/// in time.
final class QueueStatusCodec {
  /// Clients choose their member ids, of up to 32 KB. Kafka's have 22 characters.
  private static final int MEMBER_CHARS_MAX = 128;

  private static final int PROBLEM_CHARS_MAX = 1_000;

  record Request(String groupId, List<PartitionId> partitions) {}

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record KeyedBlocker(Blocker blocker, byte @Nullable [] key) {}

  /// A [QueueStatus] in the order of its bytes.
  private record Status(
      long startOffset,
      int available,
      int acquired,
      int delayed,
      int blocked,
      int archiving,
      boolean isFull,
      @Nullable String problem,
      List<KeyedBlocker> blockers) {

    static Status of(QueueStatus status) {
      ShareStatus records = status.records();
      return new Status(
          records.startOffset(),
          records.available(),
          records.acquired(),
          records.delayed(),
          records.blocked(),
          records.archiving(),
          records.isFull(),
          status.problem(),
          records.blockers().stream()
              .map(each -> new KeyedBlocker(each, status.keys().get(each.offset())))
              .toList());
    }

    QueueStatus toQueueStatus() {
      Map<Long, byte[]> keys = new HashMap<>();
      for (KeyedBlocker each : blockers) {
        if (each.key() != null) {
          keys.put(each.blocker().offset(), each.key());
        }
      }
      List<Blocker> plain = blockers.stream().map(KeyedBlocker::blocker).toList();
      return new QueueStatus(
          new ShareStatus(
              startOffset, available, acquired, delayed, blocked, archiving, isFull, plain),
          keys,
          problem);
    }
  }

  private static final Format<Blocker> BLOCKER =
      record(
          Blocker.class,
          I64,
          named(RecordState.class),
          I32,
          nullable(shortened(MEMBER_CHARS_MAX)),
          I64,
          I32);
  private static final Format<QueueStatus> STATUS =
      record(
              Status.class,
              I64,
              I32,
              I32,
              I32,
              I32,
              I32,
              FLAG,
              nullable(shortened(PROBLEM_CHARS_MAX)),
              list(U8, record(KeyedBlocker.class, BLOCKER, nullable(BYTES))))
          .as(QueueStatus.class, Status::toQueueStatus, Status::of);
  private static final Format<Optional<QueueStatus>> STATUS_IF_LOADED =
      Format.of(
          Optional.class,
          1,
          (out, status) -> {
            out.flag(status.isPresent());
            status.ifPresent(loaded -> STATUS.write(out, loaded));
          },
          in -> in.flag() ? Optional.of(STATUS.read(in)) : Optional.empty());

  static final Format<Request> REQUEST = record(Request.class, TEXT, untilEnd(PARTITION));
  static final Format<Map<PartitionId, Optional<QueueStatus>>> RESPONSE =
      map(untilEnd(entry(PARTITION, STATUS_IF_LOADED)));

  private QueueStatusCodec() {}

  private static Format<String> shortened(int charsMax) {
    return TEXT.as(
        String.class,
        text -> text,
        text -> text.length() <= charsMax ? text : text.substring(0, charsMax) + "…");
  }
}
