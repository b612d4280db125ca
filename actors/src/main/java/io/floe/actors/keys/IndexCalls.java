package io.floe.actors.keys;

import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.optional;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.keys.KeyDigest;
import io.floe.storage.keys.IndexEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The calls by which a node with a cold key index uses another node's. Each response is empty if
/// that node has no complete index that agrees with the caller's.
final class IndexCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// Asks how far a node's index reaches.
  record Inquiry(PartitionId partition, long from) {}

  /// An index that has everything below `position`.
  ///
  /// @param fingerprint of the offsets from the inquiry's up to the position
  record Offer(long position, long fingerprint) {}

  /// The offsets that the caller relies on the other node for.
  record Range(PartitionId partition, long from, long to, long fingerprint) {}

  /// Asks for the latest entry of each key, which may lie beyond the range.
  record Latest(Range range, List<KeyDigest> keys) {}

  /// Asks for the entries that follow a bound: those of its key, or those of all keys.
  record Scan(Range range, IndexEntry bound, int limit, boolean isOfAllKeys) {}

  /// Entries in their order, which may lie beyond the range.
  ///
  /// @param position of the index, after the search
  record Found(long position, List<IndexEntry> entries) {}

  private static final Format<Range> RANGE = record(Range.class, PARTITION, I64, I64, I64);
  private static final Format<IndexEntry> ENTRY = record(IndexEntry.class, I64, I64, I64, I64);
  private static final Format<Optional<Found>> FOUND =
      optional(record(Found.class, I64, list(I32, ENTRY)));

  static final PeerCall<Inquiry, Optional<Offer>> OFFER =
      PeerCall.of(
          PeerService.KEY_INDEXES,
          1,
          record(Inquiry.class, PARTITION, I64),
          optional(record(Offer.class, I64, I64)),
          Duration.ofMillis(500));
  static final PeerCall<Latest, Optional<Found>> LATEST =
      PeerCall.of(
          PeerService.KEY_INDEXES,
          2,
          record(Latest.class, RANGE, list(I32, record(KeyDigest.class, I64, I64))),
          FOUND,
          TIMEOUT);
  static final PeerCall<Scan, Optional<Found>> SCAN =
      PeerCall.of(
          PeerService.KEY_INDEXES, 3, record(Scan.class, RANGE, ENTRY, I32, FLAG), FOUND, TIMEOUT);

  private IndexCalls() {}
}
