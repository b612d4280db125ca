package io.floe.http.v1.records;

import io.floe.api.limits.Limit;
import io.floe.http.rest.Problem;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.TopicRecord;
import java.util.Base64;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The position of a read in each of a range of partitions, as text for a URL.
///
/// ```
///   version 1 | topic id 16 | is whole topic 1 | first partition | count | position…
/// ```
///
/// All in base64url. The numbers are varints. A position is 0 for the earliest offset, 1 and a
/// timestamp, or an offset plus 2.
///
/// @param isWholeTopic whether the read also covers partitions that are added later
record TopicCursor(boolean isWholeTopic, SortedMap<Integer, Start> positions) {
  /// Keeps a cursor below 8 KB, which is what many proxies allow for a URL.
  static final int PARTITIONS_MAX = 1_000;

  private static final int VERSION = 1;
  private static final int EARLIEST = 0;
  private static final int TIMESTAMP = 1;
  private static final int OFFSET = 2;
  private static final Pattern RANGE = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

  /// The cursor of a first request.
  ///
  /// @param range the parameter `partitions`
  static TopicCursor start(TopicRecord topic, @Nullable String range, Start start) {
    int first = 0;
    int last = topic.partitions().size() - 1;
    if (range != null) {
      Matcher parts = RANGE.matcher(range);
      int lastOfTopic = last;
      boolean isRange = parts.matches();
      if (isRange) {
        first = Integer.parseInt(parts.group(1));
        last = parts.group(2) == null ? first : Integer.parseInt(parts.group(2));
      }
      if (!isRange || first > last || last > lastOfTopic) {
        throw Problem.invalid(
            "partitions",
            "must be a range within 0-" + lastOfTopic + ", not " + Problem.quote(range));
      }
    }
    SortedMap<Integer, Start> positions = new TreeMap<>();
    IntStream.rangeClosed(first, last).forEach(partition -> positions.put(partition, start));
    return checked(range == null, positions);
  }

  static TopicCursor decode(TopicRecord topic, String text) {
    try {
      ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text));
      if (in.u8() != VERSION) {
        throw malformed();
      }
      if (!new UUID(in.i64(), in.i64()).equals(topic.id().value())) {
        throw Problem.invalid("cursor", "belongs to another topic, or to one that was deleted");
      }
      boolean isWholeTopic = in.flag();
      int first = in.varInt();
      int count = in.varCount(1);
      if (count == 0 || (long) first + count > topic.partitions().size()) {
        throw Problem.invalid("cursor", "names partitions that this node does not know");
      }
      SortedMap<Integer, Start> positions = new TreeMap<>();
      for (int i = 0; i < count; i++) {
        positions.put(first + i, readPosition(in));
      }
      in.end();
      for (int added = first + count; isWholeTopic && added < topic.partitions().size(); added++) {
        positions.put(added, Start.EARLIEST);
      }
      return checked(isWholeTopic, positions);
    } catch (IllegalArgumentException | MalformedBytes _) {
      throw malformed();
    }
  }

  String encode(TopicRecord topic) {
    UUID id = topic.id().value();
    ByteWriter out = new ByteWriter();
    out.u8(VERSION).i64(id.getMostSignificantBits()).i64(id.getLeastSignificantBits());
    out.flag(isWholeTopic).var(positions.firstKey()).var(positions.size());
    for (Start position : positions.values()) {
      switch (position.kind()) {
        case EARLIEST -> out.var(EARLIEST);
        case TIMESTAMP -> out.var(TIMESTAMP).var(position.value());
        case OFFSET -> out.var(OFFSET + position.value());
        case LATEST -> throw new IllegalStateException("the end of a log is not a position");
      }
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
  }

  private static Start readPosition(ByteReader in) {
    long code = in.var();
    if (code == EARLIEST) {
      return Start.EARLIEST;
    }
    return code == TIMESTAMP ? Start.timestamp(in.var()) : Start.offset(code - OFFSET);
  }

  private static TopicCursor checked(boolean isWholeTopic, SortedMap<Integer, Start> positions) {
    if (positions.size() > PARTITIONS_MAX) {
      throw Problem.invalid(
              "partitions",
              "must select at most %d partitions, such as 0-%d; the read has %d"
                  .formatted(PARTITIONS_MAX, PARTITIONS_MAX - 1, positions.size()))
          .exceeding(Limit.HTTP_REQUEST_PARTS, PARTITIONS_MAX);
    }
    return new TopicCursor(isWholeTopic, positions);
  }

  private static Problem malformed() {
    return Problem.invalid("cursor", "is not the cursor of an earlier response");
  }
}
