package io.floe.client;

import com.typesafe.config.Config;
import io.floe.api.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/// How many records a [ShareConsumer] holds, and for how long. Made from
/// `floe.client.share-consumer` in the configuration. Immutable.
///
/// @param unacknowledgedMax the most records that are acquired and have no outcome yet
/// @param processingTimeMax how long after its emission a record's lock is renewed
public record ShareSettings(int unacknowledgedMax, Duration processingTimeMax) {
  /// Where the defaults are.
  public static final String CONFIG_PATH = "floe.client.share-consumer";

  public ShareSettings {
    List<String> problems = new ArrayList<>();
    if (unacknowledgedMax < 1 || unacknowledgedMax > Wire.SHARE_RECORDS_MAX) {
      problems.add(
          "unacknowledged-max is %d, must be from 1 to %d"
              .formatted(unacknowledgedMax, Wire.SHARE_RECORDS_MAX));
    }
    Settings.requirePositive(problems, "processing-time-max", processingTimeMax);
    Settings.refuse("share consumer settings", problems);
  }

  /// The settings of the actor system's configuration.
  public static ShareSettings create(ClassicActorSystemProvider system) {
    return create(system.classicSystem().settings().config().getConfig(CONFIG_PATH));
  }

  /// The settings of a section with the layout of `floe.client.share-consumer`.
  public static ShareSettings create(Config config) {
    return new ShareSettings(
        config.getInt("unacknowledged-max"), config.getDuration("processing-time-max"));
  }

  public ShareSettings withUnacknowledgedMax(int unacknowledgedMax) {
    return new ShareSettings(unacknowledgedMax, processingTimeMax);
  }

  public ShareSettings withProcessingTimeMax(Duration processingTimeMax) {
    return new ShareSettings(unacknowledgedMax, processingTimeMax);
  }
}
