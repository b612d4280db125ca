package io.floe.gateway.lag;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.MessageFormats.entry;
import static io.floe.model.bytes.MessageFormats.map;
import static io.floe.model.bytes.MessageFormats.omitted;
import static io.floe.model.bytes.MessageFormats.untilEnd;
import static io.floe.model.metadata.IdFormats.PARTITION;

import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.metadata.OffsetGaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The call of [PeerService#LOG_RANGES].
///
/// A response omits the partitions that the node does not lead, and is empty if the node does not
/// know the lookup. A new format therefore takes a new code of [Lookup].
final class LogRangeCodec {
  /// For the way there and back. A caller adds its budget.
  static final Duration GRACE = Duration.ofMillis(1_500);

  /// @param budget how long the leader may spend on lookups
  record Request(Lookup lookup, Duration budget, Map<PartitionId, Set<Long>> keys) {}

  private static final Format<Set<Long>> KEYS =
      list(I32, I64).as(Set.class, HashSet::new, ArrayList::new);
  private static final Format<Request> REQUEST =
      record(
          Request.class,
          U8.as(Lookup.class, Lookup::of, lookup -> lookup.code),
          I32.as(Duration.class, Duration::ofMillis, budget -> (int) budget.toMillis()),
          map(untilEnd(entry(PARTITION, KEYS))));
  private static final Format<LogRange> RANGE =
      record(
          LogRange.class,
          I64,
          I64,
          map(list(I32, entry(I64, I64))),
          omitted(OffsetGaps.class, OffsetGaps.NONE));

  static final PeerCall<Request, Map<PartitionId, LogRange>> CALL =
      PeerCall.of(PeerService.LOG_RANGES, REQUEST, map(untilEnd(entry(PARTITION, RANGE))), GRACE);

  private LogRangeCodec() {}
}
