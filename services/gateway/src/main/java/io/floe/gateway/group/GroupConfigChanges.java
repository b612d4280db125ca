package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.group.GroupSetting;
import io.floe.api.log.MetadataView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Reads and changes the configs that the metadata stores for a group, which need not exist.
/// [GroupConfigs] defines and validates them.
///
/// Thread-safety: stateless.
public final class GroupConfigChanges {
  private final MetadataView log;
  private final Admin admin;
  private final GroupConfigs configs;

  public GroupConfigChanges(MetadataView log, Admin admin, GroupConfigs configs) {
    this.log = log;
    this.admin = admin;
    this.configs = configs;
  }

  /// The group's own configs, as the coordinator applies them.
  public Map<String, String> inForce(String group) {
    return configs.inForce(group, log.metadata().groupConfigs(group));
  }

  List<GroupSetting> settings(String group) {
    Map<String, String> own = inForce(group);
    return configs.all().values().stream()
        .map(
            key ->
                new GroupSetting(
                    key.name,
                    configs.values(key, own.get(key.name)).getFirst().value(),
                    configs.values(key, null).getFirst().value(),
                    own.containsKey(key.name),
                    key.type.name().toLowerCase(Locale.ROOT),
                    Objects.requireNonNullElse(key.documentation, "")))
        .toList();
  }

  /// Makes all changes or none. As in Kafka, deleting a config that does not exist succeeds.
  public CompletionStage<AdminResult> alter(
      Caller caller, String group, List<ConfigUpdate> updates, boolean isDryRun) {
    Map<String, String> after = new TreeMap<>(inForce(group));
    List<ConfigUpdate> changes = new ArrayList<>();
    for (ConfigUpdate update : updates) {
      String value = update.value();
      if (value != null) {
        after.put(update.name(), value);
        changes.add(update);
      } else if (after.remove(update.name()) != null || configs.all().containsKey(update.name())) {
        // The metadata has never stored any other name, and refuses some.
        changes.add(update);
      }
    }
    String problem = configs.problem(after);
    return problem == null
        ? admin.alterGroupConfigs(caller, group, changes, isDryRun)
        : invalid(problem);
  }

  /// As [#alter], but refuses to delete a misspelt config: the one that was meant would stay.
  CompletionStage<AdminResult> alterKnown(
      Caller caller, String group, List<ConfigUpdate> updates, boolean isDryRun) {
    Map<String, String> own = log.metadata().groupConfigs(group);
    for (ConfigUpdate update : updates) {
      String name = update.name();
      if (update.value() == null && !own.containsKey(name) && !configs.all().containsKey(name)) {
        return invalid(NodeGroupAdmin.quote(name) + " is not a group config");
      }
    }
    return alter(caller, group, updates, isDryRun);
  }

  private static CompletionStage<AdminResult> invalid(String problem) {
    return CompletableFuture.completedStage(
        new AdminResult.Refused(AdminResult.Reason.INVALID_CONFIG, problem));
  }
}
