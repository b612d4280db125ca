package io.floe.cli.group;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.adminclient.GroupReset;
import io.floe.adminclient.RemoteException;
import io.floe.cli.http.ApiClient;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.output.CommandFailure;
import io.floe.http.v1.groups.GroupJson;
import io.floe.http.v1.groups.Obstacles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Calls the routes of one group through `--bootstrap`.
///
/// Thread-safety: none. Errors: as [ApiClient].
final class GroupRouteClient implements AutoCloseable {
  private final ApiClient api;
  private final String group;

  GroupRouteClient(BootstrapOption node, String group) {
    api = ApiClient.overKafka(node.address(), node.profile());
    this.group = group;
  }

  /// A route of a group. A path cannot hold every id, so the id goes into the query.
  static String target(String group, String below) {
    return "/v1/groups/-" + below + "?id=" + ApiClient.encode(group);
  }

  ShareGroupReport describe() {
    GroupJson.Group found = api.read(api.get(target(group, "")), GroupJson.Group.class);
    List<GroupJson.Offset> partitions =
        api.list(target(group, "/offsets"))
            .path("items")
            .valueStream()
            .map(item -> api.read(item, GroupJson.Offset.class))
            .toList();
    boolean mayReadConfigs = found.authorizedOperations().contains("describe_configs");
    return new ShareGroupReport(found, partitions, mayReadConfigs ? ownConfigs() : null);
  }

  private Map<String, String> ownConfigs() {
    return settings().configs().stream()
        .filter(GroupJson.Setting::set)
        .collect(
            Collectors.toMap(
                GroupJson.Setting::name,
                setting -> Objects.requireNonNullElse(setting.value(), ""),
                (first, _) -> first,
                TreeMap::new));
  }

  /// Why the group does not advance. Null if the node cannot tell, as one of 0.4.0 or an embedded
  /// one.
  @Nullable List<Obstacles.Obstacle> obstacles() {
    try {
      return api.read(api.get(target(group, "/obstacles")), Obstacles.Report.class).obstacles();
    } catch (CommandFailure | RemoteException _) {
      return null;
    }
  }

  GroupJson.Settings settings() {
    return api.read(api.get(target(group, "/config")), GroupJson.Settings.class);
  }

  /// Resets a group, or creates one.
  ///
  /// @param topic null for all
  /// @param partitions empty for all
  /// @param to the fields of the body that say where to move
  List<GroupReset> reset(
      @Nullable String topic,
      Set<Integer> partitions,
      Map<String, Object> to,
      boolean isShareGroup,
      boolean isDryRun) {
    Map<String, Object> body = new HashMap<>(to);
    body.put("share", isShareGroup);
    if (topic != null) {
      body.put(
          "topics",
          List.of(
              partitions.isEmpty()
                  ? Map.of("topic", topic)
                  : Map.of("topic", topic, "partitions", partitions)));
    }
    JsonNode response =
        api.send("POST", target(group, "/offsets/reset") + "&dryRun=" + isDryRun, body);
    return api.read(response, GroupJson.Changes.class).offsets().stream()
        .map(
            change ->
                new GroupReset(
                    change.topic(),
                    change.partition(),
                    Objects.requireNonNullElse(change.before(), -1L),
                    Objects.requireNonNullElse(change.after(), -1L)))
        .toList();
  }

  void deleteOffsets(String topic) {
    api.send("DELETE", target(group, "/offsets") + "&topic=" + ApiClient.encode(topic), null);
  }

  @Override
  public void close() {
    api.close();
  }
}
