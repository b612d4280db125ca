package io.floe.actors.node;

import io.floe.api.wire.ListenerRole;
import io.floe.model.NodeId;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.jspecify.annotations.Nullable;

/// Where a node's native listener is, told to the others as a role of the cluster member: the
/// membership is the address book, and a role lives exactly as long as the process that has it.
///
/// Thread-safety: stateless.
public final class NativeRole {
  /// Where whoever starts a node puts the address, as `HOST:PORT`; not there when it serves none.
  public static final String CONFIG_PATH = "floe.native.advertised-address";

  private NativeRole() {}

  static String name(HostPort address) {
    return ListenerRole.of(address);
  }

  /// The listener of a node; null when it has none or is no member.
  static @Nullable HostPort of(Cluster cluster, NodeId node) {
    String role = NodeGuardian.ROLE + node;
    for (Member member : cluster.state().getMembers()) {
      if (member.hasRole(role)) {
        HostPort address = ListenerRole.addressIn(member.getRoles());
        if (address != null) {
          return address;
        }
      }
    }
    return null;
  }
}
