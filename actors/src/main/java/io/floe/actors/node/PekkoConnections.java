package io.floe.actors.node;

import java.lang.reflect.Method;
import java.util.Set;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.Association;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/// Pekko's outgoing TCP connections to other nodes.
///
/// Pekko has no setting or public call that closes one, so this class uses the private method with
/// which Pekko stops the streams of a quarantined node. They restart with the next message. That
/// discards unacknowledged system messages, of which Floe sends none: it watches no remote actor.
///
/// Thread-safety: any thread. Source: ADR 22.
final class PekkoConnections {
  private static final Logger LOG = LoggerFactory.getLogger(PekkoConnections.class);

  private final ArteryTransport transport;

  PekkoConnections(ActorSystem<?> system) {
    var provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider();
    transport = (ArteryTransport) provider.transport();
  }

  Set<Address> peers() {
    return CollectionConverters.asJava(transport.remoteAddresses());
  }

  void close(Address peer) {
    try {
      abortStreams().invoke(transport.association(peer));
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.atWarn().setCause(e).log("the connections to {} stay open until TCP times out", peer);
    }
  }

  /// `PekkoConnectionsTest` fails if a new version of Pekko lacks it.
  static Method abortStreams() throws NoSuchMethodException {
    Method method = Association.class.getDeclaredMethod("abortQuarantined");
    method.setAccessible(true);
    return method;
  }
}
