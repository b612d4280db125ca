package io.floe.http.v1.groups;

import io.floe.api.group.OffsetReset;
import io.floe.api.limits.Limit;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a file of offsets: lines of topic, partition and offset, as `kafka-consumer-groups.sh
/// --export` and `rpk group seek` have them, or the output of `floe group describe --json`.
final class OffsetsFile {
  private static final Pattern LINE =
      Pattern.compile("\"?([\\w.-]++)\"?[,;\\h]++\"?(\\d{1,9})\"?[,;\\h]++\"?(\\d{1,18})\"?");
  private static final Pattern HEADING =
      Pattern.compile("(?i)\\W*+topic\\W++partition\\W++offset\\W*+");

  private OffsetsFile() {}

  static List<OffsetReset> parse(JsonBody file, int countMax) {
    String text = file.string().replaceFirst("^\ufeff", "");
    List<OffsetReset> resets =
        text.strip().startsWith("{") ? json(text, countMax) : lines(file, text, countMax);
    if (resets.isEmpty()) {
      throw file.invalid("has no offset");
    }
    return resets;
  }

  private static List<OffsetReset> json(String text, int countMax) {
    return JsonBody.lenient(text.getBytes(StandardCharsets.UTF_8))
        .get("partitions")
        .elements(countMax)
        .stream()
        .filter(row -> row.get("committed").isPresent())
        .map(
            row ->
                new OffsetReset(
                    row.get("topic").string(),
                    row.get("partition").integer(0, Integer.MAX_VALUE),
                    new OffsetReset.Offset(row.get("committed").number(0, Long.MAX_VALUE))))
        .toList();
  }

  private static List<OffsetReset> lines(JsonBody file, String text, int countMax) {
    List<OffsetReset> resets = new ArrayList<>();
    Iterator<String> lines = text.lines().map(String::strip).iterator();
    for (int number = 1; lines.hasNext(); number++) {
      String line = lines.next();
      if (line.isEmpty()
          || line.startsWith("#")
          || (resets.isEmpty() && HEADING.matcher(line).matches())) {
        continue;
      }
      Matcher parts = LINE.matcher(line);
      if (!parts.matches()) {
        throw file.invalid(
            "must have lines such as orders,0,1500, but line "
                + number
                + " is "
                + Problem.quote(line));
      }
      if (resets.size() == countMax) {
        throw file.invalid("has more than " + countMax + " offsets")
            .exceeding(Limit.HTTP_REQUEST_PARTS, countMax);
      }
      resets.add(
          new OffsetReset(
              parts.group(1),
              Integer.valueOf(parts.group(2)),
              new OffsetReset.Offset(Long.parseLong(parts.group(3)))));
    }
    return resets;
  }
}
