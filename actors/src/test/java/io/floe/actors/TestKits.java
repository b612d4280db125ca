package io.floe.actors;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;

/// Test kits whose waits are long enough for a busy machine.
public final class TestKits {
  /// Replaces the test kit's default limits of 3 to 10 seconds.
  public static final Config TIMEOUTS =
      ConfigFactory.parseString(
          """
          pekko.actor.testkit.typed {
            single-expect-default = 60 s
            default-timeout = 60 s
            system-shutdown-default = 60 s
          }
          """);

  private TestKits() {}

  public static ActorTestKit create() {
    return ActorTestKit.create(TIMEOUTS);
  }

  /// Its scheduler advances only through [ManualTime].
  public static ActorTestKit withManualTime() {
    return ActorTestKit.create(ManualTime.config().withFallback(TIMEOUTS));
  }
}
