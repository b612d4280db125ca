package io.floe.client;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.ListenerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;

/// The native listeners that the members of a Pekko cluster advertise.
///
/// This is the only class that uses Pekko Cluster, which is an optional dependency.
final class MemberListeners implements Supplier<List<HostPort>> {
  private final Cluster cluster;

  MemberListeners(ActorSystem<?> system) {
    this.cluster = Cluster.get(system);
  }

  @Override
  public List<HostPort> get() {
    List<HostPort> addresses = new ArrayList<>();
    for (Member member : cluster.state().getMembers()) {
      HostPort address = ListenerRole.addressIn(member.getRoles());
      if (address != null) {
        addresses.add(address);
      }
    }
    return addresses;
  }
}
