package io.floe.client;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/// How offsets are put together before they are committed. Made from `floe.client.committer`,
/// changed by the `with…` methods. Immutable.
///
/// @param maxBatch commit after so many offsets
/// @param maxInterval commit what there is after so long
/// @param parallelism commits that may be waited for at once; they go to the group in order
public record CommitterSettings(int maxBatch, Duration maxInterval, int parallelism) {
  /// Where the defaults are.
  public static final String CONFIG_PATH = "floe.client.committer";

  public CommitterSettings {
    List<String> problems = new ArrayList<>();
    Settings.requireAtLeastOne(problems, "max-batch", maxBatch);
    Settings.requirePositive(problems, "max-interval", maxInterval);
    Settings.requireAtLeastOne(problems, "parallelism", parallelism);
    Settings.refuse("committer settings", problems);
  }

  public static CommitterSettings create(ClassicActorSystemProvider system) {
    return create(system.classicSystem().settings().config().getConfig(CONFIG_PATH));
  }

  /// The settings of a section with the layout of `floe.client.committer`.
  public static CommitterSettings create(Config config) {
    return new CommitterSettings(
        config.getInt("max-batch"),
        config.getDuration("max-interval"),
        config.getInt("parallelism"));
  }

  public CommitterSettings withMaxBatch(int maxBatch) {
    return new CommitterSettings(maxBatch, maxInterval, parallelism);
  }

  public CommitterSettings withMaxInterval(Duration maxInterval) {
    return new CommitterSettings(maxBatch, maxInterval, parallelism);
  }

  public CommitterSettings withParallelism(int parallelism) {
    return new CommitterSettings(maxBatch, maxInterval, parallelism);
  }
}
