package io.floe.actors.admin;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.AdminResult.Reason;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.group.Groups;
import io.floe.api.share.QueueTopics;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicDefaultsChange;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Refuses to give `floe.durability=written` to a share group's topic or dead-letter topic, which
/// would stop the group. The metadata does not know a group's topics, so the coordinators are
/// asked. A group that joins meanwhile is refused when it fetches.
///
/// Messages name no group and no topic, because the caller may have no right to see them.
///
/// Thread-safety: any thread; nothing blocks.
final class QueueDurability {
  private static final String DURABILITY = TopicConfigs.FLOE_DURABILITY.name();
  private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
  private static final String REFUSED = DURABILITY + "=" + TopicConfigs.WRITTEN + " is refused: ";

  private volatile Groups groups = Groups.NONE;

  void use(Groups provided) {
    groups = provided;
  }

  /// Makes a change of one topic, unless it is refused.
  CompletionStage<AdminResult> alterTopic(
      MetadataState state, TopicChange change, Supplier<CompletionStage<AdminResult>> apply) {
    TopicRecord topic = state.topic(change.topic());
    if (topic == null || topic.isSyncedLater()) {
      return apply.get();
    }
    boolean isWritten = false;
    for (ConfigUpdate update : change.configs()) {
      if (update.name().equals(DURABILITY)) {
        String value = update.value() == null ? topic.defaults().get(DURABILITY) : update.value();
        TopicConfigRules rules = TopicConfigRules.at(state.featureLevel());
        isWritten =
            value != null
                && rules.problem(DURABILITY, value) == null
                && rules.normalized(DURABILITY, value).equals(TopicConfigs.WRITTEN);
      }
    }
    return unlessQueue(
        state,
        isWritten ? List.of(topic.name()) : List.of(),
        "a share group reads the topic or writes dead letters to it, and would stop. Delete the"
            + " group or its offsets in the topic, or unset its "
            + DEAD_LETTER_TOPIC,
        apply);
  }

  /// Makes a valid change of the cluster's settings, unless it is refused.
  CompletionStage<AdminResult> alterDefaults(
      MetadataState state,
      List<ConfigUpdate> updates,
      Supplier<CompletionStage<AdminResult>> apply) {
    Map<String, @Nullable String> values = new HashMap<>();
    updates.forEach(update -> values.put(update.name(), update.value()));
    TopicDefaultsChange change = TopicDefaultsChange.of(state.brokerSettings(), values);
    return unlessQueue(
        state,
        state.topics().stream()
            .filter(
                topic ->
                    !topic.isSyncedLater() && topic.withDefaults(change.after()).isSyncedLater())
            .map(TopicRecord::name)
            .toList(),
        "a topic that a share group reads or writes dead letters to would inherit it, and the group"
            + " would stop. First set "
            + DURABILITY
            + "=synced on those topics, which 'floe group describe' shows",
        apply);
  }

  private CompletionStage<AdminResult> unlessQueue(
      MetadataState state,
      List<String> topics,
      String reason,
      Supplier<CompletionStage<AdminResult>> apply) {
    if (topics.isEmpty() || !state.featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4)) {
      return apply.get();
    }
    AdminResult refused = new AdminResult.Refused(Reason.INVALID_CONFIG, REFUSED + reason);
    Set<String> deadLetterTopics = new HashSet<>();
    for (String group : state.configuredGroups()) {
      deadLetterTopics.add(state.groupConfigs(group).getOrDefault(DEAD_LETTER_TOPIC, "").strip());
    }
    if (topics.stream().anyMatch(deadLetterTopics::contains)) {
      return completedStage(refused);
    }
    if (state.topic(TopicId.SHARE_GROUP_STATE) == null) {
      return apply.get();
    }
    CompletionStage<Optional<Set<String>>> queues =
        groups instanceof QueueTopics known
            ? known.readByShareGroups()
            : completedStage(Optional.empty());
    return queues.thenCompose(
        read -> {
          if (read.isEmpty()) {
            return completedStage(
                new AdminResult.Refused(
                    Reason.CONFLICT,
                    REFUSED
                        + "it would stop share groups, and a group coordinator did not say which"
                        + " topics they read. Try again"));
          }
          return topics.stream().anyMatch(read.get()::contains)
              ? completedStage(refused)
              : apply.get();
        });
  }
}
