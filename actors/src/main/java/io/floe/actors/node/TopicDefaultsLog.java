package io.floe.actors.node;

import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicDefaultsChange;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs changes of the topic defaults. A configuration file and Kafka's tools change them without a
/// preview, so this is where an operator finds which topics were affected.
final class TopicDefaultsLog {
  private static final Logger LOG = LoggerFactory.getLogger(TopicDefaultsLog.class);
  private static final int NAMED_TOPICS_MAX = 100;

  private TopicDefaultsLog() {}

  static void applied(MetadataState before, MetadataState after) {
    if (before.topicDefaults().equals(after.topicDefaults())) {
      return;
    }
    var change = new TopicDefaultsChange(before.topicDefaults(), after.topicDefaults());
    List<String> affected =
        after.topics().stream()
            .filter(topic -> !change.effectsOn(topic).isEmpty())
            .map(TopicRecord::name)
            .toList();
    (affected.isEmpty() ? LOG.atInfo() : LOG.atWarn())
        .addKeyValue("old", change.before())
        .addKeyValue("new", change.after())
        .addKeyValue("affected", affected.size())
        .addKeyValue(
            "topics",
            String.join(",", affected.subList(0, Math.min(affected.size(), NAMED_TOPICS_MAX))))
        .log("the topic defaults changed");
  }
}
