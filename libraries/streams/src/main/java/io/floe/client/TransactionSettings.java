package io.floe.client;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/// How a transactional flow commits. Made from `floe.client.transaction`, changed by the `with…`
/// methods. Immutable.
///
/// @param commitInterval from a transaction's first message to the start of its commit
/// @param timeout after which the coordinator aborts a transaction that is still open
public record TransactionSettings(Duration commitInterval, Duration timeout) {
  /// Where the defaults are.
  public static final String CONFIG_PATH = "floe.client.transaction";

  private static final Duration TIMEOUT_MAX = Duration.ofMillis(Integer.MAX_VALUE);

  public TransactionSettings {
    List<String> problems = new ArrayList<>();
    Settings.requirePositive(problems, "commit-interval", commitInterval);
    if (timeout.compareTo(commitInterval) <= 0) {
      problems.add(
          "timeout is "
              + timeout
              + ", must be longer than commit-interval ("
              + commitInterval
              + ")");
    } else if (timeout.compareTo(TIMEOUT_MAX) > 0) {
      problems.add("timeout is " + timeout + ", the limit is " + TIMEOUT_MAX);
    }
    Settings.refuse("transaction settings", problems);
  }

  /// The settings of the actor system's configuration.
  public static TransactionSettings create(ClassicActorSystemProvider system) {
    return create(system.classicSystem().settings().config().getConfig(CONFIG_PATH));
  }

  /// The settings of a section with the layout of `floe.client.transaction`.
  public static TransactionSettings create(Config config) {
    return new TransactionSettings(
        config.getDuration("commit-interval"), config.getDuration("timeout"));
  }

  public TransactionSettings withCommitInterval(Duration commitInterval) {
    return new TransactionSettings(commitInterval, timeout);
  }

  public TransactionSettings withTimeout(Duration timeout) {
    return new TransactionSettings(commitInterval, timeout);
  }
}
