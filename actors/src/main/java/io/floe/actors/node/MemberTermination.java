package io.floe.actors.node;

import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/// Gives a member application the [TerminationDeadline] of a node. Pekko loads it by its name in
/// `floe-member-tls.conf`.
public final class MemberTermination extends AbstractExtensionId<Extension>
    implements ExtensionIdProvider {
  private static final MemberTermination ID = new MemberTermination();

  @Override
  public MemberTermination lookup() {
    return ID;
  }

  @Override
  public Extension createExtension(ExtendedActorSystem system) {
    TerminationDeadline.install(Adapter.toTyped(system));
    return new Extension() {};
  }
}
