package io.floe.http.v1.groups;

import io.floe.api.group.GroupPartition;
import io.floe.api.share.QueueStatus;
import io.floe.http.rest.Json;
import io.floe.model.share.ShareStatus;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The records that a partition's leader tracks for a share group, as the OpenAPI document
/// describes them.
///
/// @param state `active`, `idle` or `unknown`; the counts are null unless it is `active`
public record QueueJson(
    String state,
    @Nullable Integer available,
    @Nullable Integer acquired,
    @Nullable Integer delayed,
    @Nullable Integer blocked,
    @Nullable Integer archiving,
    boolean windowFull,
    @Nullable String problem,
    List<Blocker> blockers) {

  static final QueueJson IDLE = withoutRecords("idle", null);
  private static final QueueJson UNKNOWN = withoutRecords("unknown", null);

  public record Blocker(
      long offset,
      @Nullable String key,
      @Nullable String keyEncoding,
      boolean keyTruncated,
      String state,
      int deliveryCount,
      @Nullable String memberId,
      @Nullable Double remainingSeconds,
      int blockedRecords) {

    static Blocker of(ShareStatus.Blocker blocker, byte @Nullable [] key) {
      boolean isTruncated = key != null && key.length >= QueueStatus.KEY_BYTES_MAX;
      String text = key == null ? null : text(key, isTruncated);
      boolean hasDeadline =
          switch (blocker.state()) {
            case ACQUIRED, DELAYED -> true;
            case AVAILABLE, ARCHIVING, FINISHED -> false;
          };
      return new Blocker(
          blocker.offset(),
          key == null || text != null ? text : Base64.getEncoder().encodeToString(key),
          key == null ? null : text != null ? "text" : "base64",
          isTruncated,
          Json.word(blocker.state()),
          blocker.deliveryCount(),
          blocker.memberId(),
          hasDeadline ? Double.valueOf(blocker.remainingMillis() / 1000.0) : null,
          blocker.blockedCount());
    }

    /// Null unless the key is UTF-8. A truncated key may end within a character.
    private static @Nullable String text(byte[] key, boolean isTruncated) {
      CharBuffer text = CharBuffer.allocate(key.length);
      return StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(key), text, !isTruncated)
              .isError()
          ? null
          : text.flip().toString();
    }
  }

  /// @param queues the result of `GroupAdmin.queues`
  static QueueJson of(Map<GroupPartition, Optional<QueueStatus>> queues, GroupPartition partition) {
    return queues
        .getOrDefault(partition, Optional.empty())
        .map(QueueJson::of)
        .orElse(queues.containsKey(partition) ? IDLE : UNKNOWN);
  }

  /// The status of a partition whose group has no members. Its leader may still hold the records
  /// from before a reset, so only a problem is shown, such as dead letters that cannot be written.
  QueueJson withoutMembers() {
    return withoutRecords("idle", problem);
  }

  private static QueueJson withoutRecords(String state, @Nullable String problem) {
    return new QueueJson(state, null, null, null, null, null, false, problem, List.of());
  }

  private static QueueJson of(QueueStatus queue) {
    if (!queue.isLoaded()) {
      return withoutRecords("unknown", queue.problem());
    }
    ShareStatus records = queue.records();
    return new QueueJson(
        "active",
        records.available(),
        records.acquired(),
        records.delayed(),
        records.blocked(),
        records.archiving(),
        records.isFull(),
        queue.problem(),
        records.blockers().stream()
            .map(blocker -> Blocker.of(blocker, queue.keys().get(blocker.offset())))
            .toList());
  }
}
