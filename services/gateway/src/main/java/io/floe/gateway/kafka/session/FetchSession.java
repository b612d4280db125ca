package io.floe.gateway.kafka.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchResponse;

/// What a client fetches and what it was told last.
///
/// A partition is told again when it has records, its high watermark, last stable offset or log
/// start moved, the client is to read elsewhere, or it has an error; an error also makes the first
/// answer after it news. Partitions that had records go to the end of the line, so that none
/// starves behind others.
///
/// Thread-safety: guarded by itself.
final class FetchSession {
  private final int id;
  private final String principal;
  private final boolean hasTopicIds;
  private final long createdMillis;
  private final LinkedHashMap<FetchPart.Key, Reported> partitions = new LinkedHashMap<>();

  /// Epoch of the next request.
  private int epoch;

  private static final class Reported {
    private FetchPart part;
    private long highWatermark = FetchResponse.INVALID_HIGH_WATERMARK;
    private long lastStableOffset = FetchResponse.INVALID_LAST_STABLE_OFFSET;
    private long logStartOffset = FetchResponse.INVALID_LOG_START_OFFSET;

    Reported(FetchPart part) {
      this.part = part;
    }
  }

  FetchSession(
      int id,
      String principal,
      boolean hasTopicIds,
      long createdMillis,
      Collection<FetchPart> parts) {
    this.id = id;
    this.principal = principal;
    this.hasTopicIds = hasTopicIds;
    this.createdMillis = createdMillis;
    this.epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);
    parts.forEach(part -> partitions.put(part.key(), new Reported(part)));
  }

  int id() {
    return id;
  }

  String principal() {
    return principal;
  }

  long createdMillis() {
    return createdMillis;
  }

  synchronized int size() {
    return partitions.size();
  }

  /// Whether a request may go on with the session.
  synchronized Errors check(int requestEpoch, boolean requestHasTopicIds) {
    if (requestEpoch != epoch) {
      return Errors.INVALID_FETCH_SESSION_EPOCH;
    }
    return requestHasTopicIds == hasTopicIds ? Errors.NONE : Errors.FETCH_SESSION_TOPIC_ID_ERROR;
  }

  /// How many partitions it would have after these changes.
  synchronized int sizeAfter(Collection<FetchPart> changed, Collection<FetchPart.Key> forgotten) {
    int size = partitions.size();
    for (FetchPart part : changed) {
      size += partitions.containsKey(part.key()) ? 0 : 1;
    }
    // Some may be forgotten that are added or unknown: an estimate from above.
    for (FetchPart.Key key : forgotten) {
      size -= partitions.containsKey(key) ? 1 : 0;
    }
    return size;
  }

  /// Takes the changes of a request that was checked; the next one has the next epoch.
  ///
  /// @return the epoch of the next request
  synchronized int advance(Collection<FetchPart> changed, Collection<FetchPart.Key> forgotten) {
    for (FetchPart part : changed) {
      Reported reported = partitions.get(part.key());
      if (reported == null) {
        partitions.put(part.key(), new Reported(part));
      } else {
        reported.part = part;
      }
    }
    forgotten.forEach(partitions::remove);
    epoch = FetchMetadata.nextEpoch(epoch);
    return epoch;
  }

  synchronized List<FetchPart> parts() {
    List<FetchPart> parts = new ArrayList<>(partitions.size());
    partitions.values().forEach(reported -> parts.add(reported.part));
    return parts;
  }

  /// Whether the client has to be told; then it counts as told.
  synchronized boolean report(FetchPart part, PartitionData answer, boolean hasRecords) {
    Reported reported = partitions.get(part.key());
    if (reported == null) {
      return true; // Forgotten by a later request that overtook this one.
    }
    boolean isNews =
        hasRecords
            || answer.highWatermark() != reported.highWatermark
            || answer.lastStableOffset() != reported.lastStableOffset
            || answer.logStartOffset() != reported.logStartOffset
            || FetchResponse.isPreferredReplica(answer)
            || answer.errorCode() != Errors.NONE.code();
    reported.highWatermark =
        answer.errorCode() == Errors.NONE.code()
            ? answer.highWatermark()
            : FetchResponse.INVALID_HIGH_WATERMARK;
    reported.lastStableOffset = answer.lastStableOffset();
    reported.logStartOffset = answer.logStartOffset();
    if (hasRecords) {
      partitions.putLast(part.key(), reported);
    }
    return isNews;
  }

  synchronized boolean isAt(int expectedEpoch) {
    return epoch == expectedEpoch;
  }
}
