package io.floe.actors.node;

import com.typesafe.config.Config;
import java.time.Duration;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.DefaultFailureDetectorRegistry;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import scala.Option;

/// Pekko's usual failure detector for one member, which also tells how long the member has been
/// silent. `floe-node.conf` names this class.
///
/// Thread-safety: any thread.
public final class HeartbeatDetector implements FailureDetector, FailureDetectorWithAddress {
  private final PhiAccrualFailureDetector detector;
  private volatile long heardNanos = System.nanoTime();

  public HeartbeatDetector(Config config, EventStream events) {
    detector = new PhiAccrualFailureDetector(config, events);
  }

  /// The time since a member last answered a heartbeat. Zero if it is not monitored, or if the user
  /// has configured another detector.
  static Duration silence(ActorSystem<?> system, Address member) {
    if (Cluster.get(system).failureDetector()
        instanceof DefaultFailureDetectorRegistry<Address> registry) {
      Option<FailureDetector> found = registry.failureDetector(member);
      if (found.isDefined() && found.get() instanceof HeartbeatDetector own) {
        return Duration.ofNanos(System.nanoTime() - own.heardNanos);
      }
    }
    return Duration.ZERO;
  }

  @Override
  public void heartbeat() {
    heardNanos = System.nanoTime();
    detector.heartbeat();
  }

  @Override
  public boolean isAvailable() {
    return detector.isAvailable();
  }

  @Override
  public boolean isMonitoring() {
    return detector.isMonitoring();
  }

  @Override
  public void setAddress(String address) {
    detector.setAddress(address);
  }
}
