package io.floe.consensus.placement;

import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a node says of its disk and of the partitions that it writes, which the metadata cannot
/// say. Only what is not in order: a node may write tens of thousands of partitions.
///
/// ```
///   0         1                 3
///   +---------+-----------------+-----------+--------------------------------------------+
///   | version | length of words |  words…   | { node (4) | count (4) | segment (8) … } … |
///   +---------+-----------------+-----------+--------------------------------------------+
/// ```
///
/// Big-endian; the words are UTF-8.
///
/// @param shortage why the node's disk takes no more records, in words; null when it does
/// @param late by node the segments written here whose copies there are late ([LaggingReplicas]);
///   an empty set stands for all of them: there are too many to be named
public record NodeStatus(@Nullable String shortage, SortedMap<NodeId, SortedSet<SegmentId>> late) {
  /// Nothing is wrong.
  public static final NodeStatus IN_ORDER = new NodeStatus(null, new TreeMap<>());

  /// Segments that are named. It goes with the acks and must not hold them up: with so many it
  /// still is one frame.
  static final int SEGMENTS_MAX = 10_000;

  private static final int WORDS_LENGTH_MAX = 1_000;
  private static final byte VERSION = 1;

  public NodeStatus {
    if (shortage != null && shortage.length() > WORDS_LENGTH_MAX) {
      shortage = shortage.substring(0, WORDS_LENGTH_MAX);
    }
    boolean areTooMany = count(late) > SEGMENTS_MAX;
    TreeMap<NodeId, SortedSet<SegmentId>> named = new TreeMap<>();
    late.forEach(
        (node, segments) ->
            named.put(
                node,
                areTooMany
                    ? Collections.emptyNavigableSet()
                    : Collections.unmodifiableNavigableSet(new TreeSet<>(segments))));
    late = Collections.unmodifiableSortedMap(named);
  }

  private static int count(SortedMap<NodeId, SortedSet<SegmentId>> late) {
    return late.values().stream().mapToInt(Set::size).sum();
  }

  /// Whether a node's copy of a segment that is written here is late.
  boolean isLate(SegmentId segment, NodeId node) {
    SortedSet<SegmentId> segments = late.get(node);
    return segments != null && (segments.isEmpty() || segments.contains(segment));
  }

  public ByteBuffer encode() {
    byte[] words = shortage == null ? new byte[0] : shortage.getBytes(StandardCharsets.UTF_8);
    int sizeBytes =
        1 + Short.BYTES + words.length + late.size() * 2 * Integer.BYTES + count(late) * Long.BYTES;
    ByteBuffer out = ByteBuffer.allocate(sizeBytes);
    out.put(VERSION).putShort((short) words.length).put(words);
    late.forEach(
        (node, segments) -> {
          out.putInt(node.value()).putInt(segments.size());
          segments.forEach(segment -> out.putLong(segment.value()));
        });
    return out.flip();
  }

  /// Reads what a node said; null when that makes no sense here.
  public static @Nullable NodeStatus decode(ByteBuffer in) {
    try {
      if (in.get() != VERSION) {
        return null;
      }
      byte[] words = new byte[Short.toUnsignedInt(in.getShort())];
      in.get(words);
      TreeMap<NodeId, SortedSet<SegmentId>> late = new TreeMap<>();
      while (in.hasRemaining()) {
        NodeId node = new NodeId(in.getInt());
        TreeSet<SegmentId> segments = new TreeSet<>();
        for (int left = in.getInt(); left > 0; left--) {
          segments.add(new SegmentId(in.getLong()));
        }
        late.put(node, segments);
      }
      return new NodeStatus(
          words.length == 0 ? null : new String(words, StandardCharsets.UTF_8), late);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return null;
    }
  }
}
