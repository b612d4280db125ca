package io.floe.http.v1.groups;

import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;
import static io.floe.model.security.AclOperation.READ;

import io.floe.api.admin.ConfigUpdate;
import io.floe.api.group.GroupAdmin;
import io.floe.api.group.GroupAdminException;
import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupDescription.PartitionLag;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSetting;
import io.floe.api.group.OffsetChange;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.v1.admin.AuthorizedOperations;
import io.floe.http.v1.admin.Change;
import io.floe.http.v1.admin.ConfigUpdates;
import io.floe.model.NodeId;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The routes of consumer groups and share groups. A request about one group runs on its
/// coordinator, unless it is about configs, which every node has.
public final class GroupRoutes {
  private static final String GROUP = "/v1/groups/{group}";

  /// Stands in the path for an id that the parameter `id` gives.
  private static final String PLACEHOLDER = "-";

  private GroupRoutes() {}

  public static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            "/v1/groups",
            Rule.ANY_CALLER,
            GroupList::handle,
            "search",
            "topic",
            "state",
            "sort",
            "after",
            "limit"),
        GroupList.SHARE.route(),
        Route.of("GET", GROUP, onGroup(DESCRIBE), GroupRoutes::describe, "id"),
        Route.of("GET", GROUP + "/obstacles", onGroup(DESCRIBE), GroupRoutes::obstacles, "id"),
        Route.of("DELETE", GROUP, onGroup(DELETE), GroupRoutes::delete, "id", "dryRun"),
        Route.of(
            "GET",
            GROUP + "/offsets",
            onGroup(DESCRIBE),
            GroupRoutes::offsets,
            "id",
            "topic",
            "after",
            "limit"),
        Route.of(
            "DELETE",
            GROUP + "/offsets",
            onGroup(DELETE),
            GroupRoutes::deleteOffsets,
            "id",
            "topic",
            "partition",
            "dryRun"),
        Route.of(
            "POST", GROUP + "/offsets/reset", onGroup(READ), GroupRoutes::reset, "id", "dryRun"),
        Route.of("GET", GROUP + "/config", onGroup(DESCRIBE_CONFIGS), GroupRoutes::configs, "id"),
        Route.of(
            "PATCH",
            GROUP + "/config",
            onGroup(ALTER_CONFIGS),
            GroupRoutes::alterConfigs,
            "id",
            "dryRun"));
  }

  private static Rule onGroup(AclOperation operation) {
    return call -> call.require(operation, Resource.group(groupId(call)));
  }

  /// The topic to which the parameter `topic` narrows a list; null if it is absent.
  static @Nullable String topicFilter(Call call) {
    String topic = call.query("topic");
    if (topic != null) {
      call.require(DESCRIBE, Resource.topic(topic));
      if (call.metadata().topic(topic) == null) {
        throw Problem.unknown("topic", topic);
      }
    }
    return topic;
  }

  private static ApiResponse describe(Call call) {
    return onCoordinator(
        call,
        (admin, id) ->
            GroupJson.Group.of(
                description(call, admin, id),
                call.self(),
                AuthorizedOperations.of(call.access(), call.caller(), Resource.group(id))));
  }

  private static ApiResponse obstacles(Call call) {
    return onCoordinator(call, (admin, id) -> Obstacles.of(call, description(call, admin, id)));
  }

  private static ApiResponse offsets(Call call) {
    String topic = topicFilter(call);
    return onCoordinator(
        call,
        (admin, id) -> {
          GroupDescription group = description(call, admin, id);
          List<PartitionLag> partitions =
              group.partitions().stream()
                  .filter(each -> topic == null || each.partition().topic().equals(topic))
                  .toList();
          Page<PartitionLag> page = Page.byName(call, partitions, GroupRoutes::sortKey);
          if (!group.summary().isShareGroup()) {
            return page.map(row -> GroupJson.Offset.of(row, null));
          }
          List<GroupPartition> shown = page.items().stream().map(PartitionLag::partition).toList();
          var queues = Await.read(withProblems(admin.queues(call.caller(), id, shown)));
          return page.map(
              row -> {
                QueueJson queue = QueueJson.of(queues, row.partition());
                return GroupJson.Offset.of(
                    row, group.members().isEmpty() ? queue.withoutMembers() : queue);
              });
        });
  }

  private static ApiResponse configs(Call call) {
    String id = groupId(call);
    List<GroupSetting> settings = Await.read(admin(call).configs(call.caller(), id));
    return ApiResponse.ok(
        new GroupJson.Settings(id, settings.stream().map(GroupJson.Setting::of).toList()));
  }

  private static ApiResponse alterConfigs(Call call) {
    String id = groupId(call);
    JsonBody configs = call.json("configs").get("configs");
    List<ConfigUpdate> updates = ConfigUpdates.parse(configs);
    if (updates.isEmpty()) {
      throw configs.invalid("must name at least one setting");
    }
    return Change.of(
        call,
        admin(call).alterConfigs(call.caller(), id, updates, call.isDryRun()),
        "group " + Problem.shorten(id),
        "changed: " + String.join(", ", ConfigUpdates.describe(updates)));
  }

  /// A comma sorts before every character of a topic's name.
  private static String sortKey(PartitionLag row) {
    String index = Integer.toString(row.partition().index());
    return row.partition().topic() + "," + "0".repeat(10 - index.length()) + index;
  }

  private static GroupDescription description(Call call, GroupAdmin admin, String id) {
    return Await.read(withProblems(admin.describe(call.caller(), id)));
  }

  private static ApiResponse reset(Call call) {
    ResetRequest request = ResetRequest.parse(call);
    return change(
        call,
        (admin, id) ->
            request.isShareGroup()
                ? admin.resetShareOffsets(call.caller(), id, request.resets(), call.isDryRun())
                : admin.resetOffsets(call.caller(), id, request.resets(), call.isDryRun()));
  }

  private static ApiResponse deleteOffsets(Call call) {
    String topic = call.query("topic");
    if (topic == null) {
      throw Problem.invalid("topic", "is required");
    }
    int index = (int) call.queryNumber("partition", 0, Integer.MAX_VALUE, -1);
    Integer partition = index < 0 ? null : index;
    return change(
        call,
        (admin, id) -> admin.deleteOffsets(call.caller(), id, topic, partition, call.isDryRun()));
  }

  private static ApiResponse delete(Call call) {
    return change(call, (admin, id) -> admin.delete(call.caller(), id, call.isDryRun()));
  }

  private static ApiResponse change(
      Call call, BiFunction<GroupAdmin, String, CompletionStage<List<OffsetChange>>> operation) {
    boolean isDryRun = call.isDryRun();
    return onCoordinator(
        call,
        (admin, id) -> {
          var changes = withProblems(operation.apply(admin, id));
          return GroupJson.Changes.of(
              id, isDryRun, isDryRun ? Await.read(changes) : Await.change(changes));
        });
  }

  private static ApiResponse onCoordinator(
      Call call, BiFunction<GroupAdmin, String, Object> handler) {
    String id = groupId(call);
    GroupAdmin admin = admin(call);
    NodeId coordinator = admin.coordinator(id);
    if (coordinator == null) {
      throw Problem.unavailable(
          "the coordinator of group " + Problem.quote(id) + " is down or being replaced");
    }
    return call.on(coordinator, _ -> ApiResponse.ok(handler.apply(admin, id)));
  }

  private static String groupId(Call call) {
    String id = call.query("id");
    if (id == null) {
      return call.path("group");
    }
    if (!call.path("group").equals(PLACEHOLDER)) {
      throw Problem.invalid("id", "needs a path with '-' in place of the group");
    }
    return id;
  }

  static GroupAdmin admin(Call call) {
    GroupAdmin admin = call.node().groups().admin();
    if (admin == null) {
      throw Problem.unavailable("node " + call.self() + " runs no group coordinator");
    }
    return admin;
  }

  private static <T> CompletionStage<T> withProblems(CompletionStage<T> stage) {
    return stage.exceptionally(
        failure -> {
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          throw cause instanceof GroupAdminException known
              ? problem(known)
              : new CompletionException(cause);
        });
  }

  private static Problem problem(GroupAdminException failure) {
    String detail = String.valueOf(failure.getMessage());
    String code = failure.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
    return switch (failure.reason()) {
      case INVALID_REQUEST -> new Problem(400, code, detail);
      case UNKNOWN_GROUP, UNKNOWN_TOPIC, UNKNOWN_PARTITION -> new Problem(404, code, detail);
      case GROUP_HAS_MEMBERS, NO_COMMITTED_OFFSET -> new Problem(409, code, detail);
      case UNAVAILABLE -> Problem.unavailable(detail);
      case OUTCOME_UNKNOWN -> Problem.outcomeUnknown(detail);
    };
  }
}
