package io.floe.simulation.cluster.host;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A [SimulatedHost]'s connection to the [MetadataLog]: its proposals, its reads, and the delay
/// with which it hears of entries. A host that runs Raft asks its [QuorumShell] instead.
public final class MetadataClient {
  private static final long LAG_NANOS_MAX = 4 * World.MILLISECOND;

  private final SimulatedHost host;
  private final World<ClusterFault> world;
  private final MetadataLog log;

  /// It hears nothing of the metadata before.
  private long uninformedUntilNanos;

  MetadataClient(SimulatedHost host) {
    this.host = host;
    world = host.world;
    log = host.log;
  }

  /// It hears nothing of the metadata group for a while, which hears it.
  public void keepUninformed(long nanos) {
    uninformedUntilNanos = world.nowNanos() + nanos;
  }

  private boolean isUninformed() {
    return world.nowNanos() < uninformedUntilNanos && !world.isCalm();
  }

  public void submit(MetadataCommand command, Consumer<@Nullable Decision> onOutcome) {
    if (host.quorum != null) {
      host.quorum.propose(command, onOutcome);
    } else {
      submit(log.once(command), onOutcome);
    }
  }

  private void submit(Supplier<Decision> entry, Consumer<@Nullable Decision> onOutcome) {
    long begunIn = host.life;
    log.submit(
        entry,
        decision ->
            host.inLife(begunIn, () -> onOutcome.accept(isUninformed() ? null : decision)).run());
  }

  public void propose(MetadataCommand command, Consumer<@Nullable Decision> onOutcome) {
    if (host.quorum != null) {
      host.quorum.propose(command, onOutcome);
    } else {
      propose(log.once(command), onOutcome);
    }
  }

  /// Retries until the command is answered, as the metadata session of a real node does.
  public void proposeUntilAnswered(MetadataCommand command, Consumer<Decision> onDecided) {
    if (host.quorum != null) {
      host.quorum.propose(command, onDecided);
    } else {
      proposeUntilAnswered(log.once(command), onDecided);
    }
  }

  private void proposeUntilAnswered(Supplier<Decision> entry, Consumer<Decision> onDecided) {
    propose(
        entry,
        decision -> {
          if (decision == null) {
            proposeUntilAnswered(entry, onDecided);
          } else {
            onDecided.accept(decision);
          }
        });
  }

  /// Proposes an entry. As on a real node, the entry is applied here before the answer arrives.
  public void propose(Supplier<Decision> entry, Consumer<@Nullable Decision> onOutcome) {
    submit(
        entry,
        decision -> {
          if (decision != null) {
            host.applyTo(log.newestIndex());
          }
          onOutcome.accept(decision);
        });
  }

  /// Applies all that is committed now, then runs.
  public void readMetadata(Runnable then, Runnable otherwise) {
    if (host.quorum != null) {
      host.quorum.whenCaughtUp(then);
      return;
    }
    long begunIn = host.life;
    log.read(
        index ->
            host.inLife(
                    begunIn,
                    () -> {
                      if (index == null || isUninformed()) {
                        otherwise.run();
                      } else {
                        host.applyTo(index);
                        then.run();
                      }
                    })
                .run());
  }

  /// An entry was committed; this node hears of it a little later.
  void metadataCommitted() {
    if (!host.isUp) {
      return;
    }
    int index = log.newestIndex();
    if (isUninformed()) {
      world.after(
          uninformedUntilNanos - world.nowNanos(), host.inThisLife(() -> host.applyTo(index)));
      return;
    }
    boolean isLagging = world.strikes(40);
    if (isLagging) {
      world.count(ClusterFault.METADATA_LAG);
    }
    world.soon(
        isLagging ? 60 * LAG_NANOS_MAX : LAG_NANOS_MAX, host.inThisLife(() -> host.applyTo(index)));
  }
}
