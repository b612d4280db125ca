package io.floe.http.v1.groups;

import io.floe.api.group.OffsetReset;
import io.floe.api.group.OffsetReset.Target;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import io.floe.model.NodeId;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The body of a request to reset a group's offsets.
///
/// @param isShareGroup whether the group must be a share group, and is created as one
record ResetRequest(List<OffsetReset> resets, boolean isShareGroup) {
  private static final int ELEMENTS_MAX = 100_000;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(15);

  record OffsetPage(List<GroupJson.Offset> items, @Nullable String next) {}

  /// The values of `to` that need a field of the same name.
  private static final List<String> ARGUMENTS =
      List.of("timestamp", "offset", "shift", "group", "file");

  static ResetRequest parse(Call call) {
    JsonBody body =
        call.json(
            "to", "timestamp", "offset", "shift", "group", "file", "topics", "offsets", "share");
    JsonBody share = body.get("share");
    return new ResetRequest(resets(call, body), share.isPresent() && share.flag());
  }

  private static List<OffsetReset> resets(Call call, JsonBody body) {
    if (body.get("offsets").isPresent()) {
      return explicit(body);
    }
    if (!body.get("to").isPresent()) {
      throw body.get("to").invalid("is required, unless offsets is given");
    }
    String to = body.get("to").string();
    if (!to.equals("group") && !to.equals("file")) {
      return select(body, target(body, to));
    }
    requireOnlyArgument(body, to);
    List<OffsetReset> given =
        to.equals("file")
            ? OffsetsFile.parse(body.get(to), ELEMENTS_MAX)
            : committed(call, body.get(to).string());
    List<OffsetReset> wanted = select(body, new OffsetReset.Latest());
    Set<String> selected = wanted.stream().map(ResetRequest::place).collect(Collectors.toSet());
    List<OffsetReset> resets =
        given.stream()
            .filter(
                each ->
                    !body.get("topics").isPresent()
                        || selected.contains(place(each))
                        || selected.contains(each.topic() + "/null"))
            .toList();
    if (resets.isEmpty()) {
      throw body.get(to).invalid("has no offset in the selected partitions");
    }
    return resets;
  }

  private static String place(OffsetReset reset) {
    return reset.topic() + "/" + reset.partition();
  }

  /// The offsets of another group, which may have another coordinator.
  private static List<OffsetReset> committed(Call call, String group) {
    List<OffsetReset> resets = new ArrayList<>();
    String first =
        "/v1/groups/-/offsets?limit=1000&id=" + URLEncoder.encode(group, StandardCharsets.UTF_8);
    NodeId coordinator =
        Objects.requireNonNullElse(GroupRoutes.admin(call).coordinator(group), call.self());
    for (String target = first; target != null; ) {
      ApiResponse response =
          Await.read(
              call.send(
                  coordinator,
                  new ApiRequest(call.caller(), "GET", target, "", new byte[0]),
                  PAGE_TIMEOUT));
      if (!response.isSuccess()) {
        throw Problem.of(response);
      }
      OffsetPage page = Json.read(response.body(), OffsetPage.class);
      for (GroupJson.Offset row : page.items()) {
        if (row.committedOffset() != null) {
          resets.add(
              new OffsetReset(
                  row.topic(), row.partition(), new OffsetReset.Offset(row.committedOffset())));
        }
      }
      target =
          page.next() == null
              ? null
              : first + "&after=" + URLEncoder.encode(page.next(), StandardCharsets.UTF_8);
    }
    return resets;
  }

  private static List<OffsetReset> select(JsonBody body, Target target) {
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

  private static Target target(JsonBody body, String to) {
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
                      "must be earliest, latest, timestamp, offset, shift, group or file, not "
                          + Problem.quote(to));
        };
    requireOnlyArgument(body, to);
    return target;
  }

  private static void requireOnlyArgument(JsonBody body, String to) {
    for (String argument : ARGUMENTS) {
      if (!argument.equals(to) && body.get(argument).isPresent()) {
        throw body.get(argument).invalid("needs \"to\": \"" + argument + "\"");
      }
    }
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
