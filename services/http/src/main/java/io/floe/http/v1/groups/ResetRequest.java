package io.floe.http.v1.groups;

import io.floe.api.group.OffsetReset;
import io.floe.api.group.OffsetReset.Target;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import java.util.ArrayList;
import java.util.List;

/// The body of a request to reset a group's offsets.
///
/// @param isShareGroup whether the group must be a share group, and is created as one
record ResetRequest(List<OffsetReset> resets, boolean isShareGroup) {
  private static final int ELEMENTS_MAX = 100_000;

  /// The values of `to` that need a field of the same name.
  private static final List<String> ARGUMENTS = List.of("timestamp", "offset", "shift");

  static ResetRequest parse(Call call) {
    JsonBody body = call.json("to", "timestamp", "offset", "shift", "topics", "offsets", "share");
    JsonBody share = body.get("share");
    return new ResetRequest(resets(body), share.isPresent() && share.flag());
  }

  private static List<OffsetReset> resets(JsonBody body) {
    if (body.get("offsets").isPresent()) {
      return explicit(body);
    }
    if (!body.get("to").isPresent()) {
      throw body.get("to").invalid("is required, unless offsets is given");
    }
    Target target = target(body);
    if (!body.get("topics").isPresent()) {
      return List.of(new OffsetReset(null, null, target));
    }
    List<OffsetReset> resets = new ArrayList<>();
    for (JsonBody each : nonEmpty(body.get("topics"))) {
      String topic = each.object("topic", "partitions").get("topic").string();
      if (each.get("partitions").isPresent()) {
        for (JsonBody partition : nonEmpty(each.get("partitions"))) {
          resets.add(new OffsetReset(topic, partition.integer(0, Integer.MAX_VALUE), target));
        }
      } else {
        resets.add(new OffsetReset(topic, null, target));
      }
    }
    return resets;
  }

  private static List<OffsetReset> explicit(JsonBody body) {
    body.entries()
        .forEach(
            (name, value) -> {
              if (!name.equals("offsets") && !name.equals("share") && value.isPresent()) {
                throw value.invalid("cannot be combined with offsets");
              }
            });
    List<OffsetReset> resets = new ArrayList<>();
    for (JsonBody each : nonEmpty(body.get("offsets"))) {
      resets.add(
          new OffsetReset(
              each.object("topic", "partition", "offset").get("topic").string(),
              each.get("partition").integer(0, Integer.MAX_VALUE),
              new OffsetReset.Offset(each.get("offset").number(0, Long.MAX_VALUE))));
    }
    return resets;
  }

  private static Target target(JsonBody body) {
    String to = body.get("to").string();
    Target target =
        switch (to) {
          case "earliest" -> new OffsetReset.Earliest();
          case "latest" -> new OffsetReset.Latest();
          case "timestamp" -> new OffsetReset.Timestamp(body.get(to).number(0, Long.MAX_VALUE));
          case "offset" -> new OffsetReset.Offset(body.get(to).number(0, Long.MAX_VALUE));
          case "shift" ->
              new OffsetReset.Shift(body.get(to).number(Long.MIN_VALUE, Long.MAX_VALUE));
          default ->
              throw body.get("to")
                  .invalid(
                      "must be earliest, latest, timestamp, offset or shift, not "
                          + Problem.quote(to));
        };
    for (String argument : ARGUMENTS) {
      if (!argument.equals(to) && body.get(argument).isPresent()) {
        throw body.get(argument).invalid("needs \"to\": \"" + argument + "\"");
      }
    }
    return target;
  }

  /// An empty selection must not pass as "all".
  private static List<JsonBody> nonEmpty(JsonBody array) {
    List<JsonBody> elements = array.elements(ELEMENTS_MAX);
    if (elements.isEmpty()) {
      throw array.invalid("must not be empty");
    }
    return elements;
  }
}
