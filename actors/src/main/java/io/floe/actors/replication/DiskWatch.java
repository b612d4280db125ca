package io.floe.actors.replication;

import io.floe.storage.SegmentStore;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.event.Level;

/// Looks how much room this node's disk has. While it has next to none the other nodes are told so
/// again and again, and give this one nothing new to write. Copies that others lost are not made
/// here long before that: else the end of one node would fill the disks of all.
final class DiskWatch extends AbstractMatchingBehavior<DiskWatch.Command> {

  /// What it is told.
  sealed interface Command {}

  private enum Tick implements Command {
    TICK
  }

  private record Looked(long usableBytes, long totalBytes) implements Command {}

  private static final Duration TICK = Duration.ofSeconds(2);

  /// Two steps by which the file of a busy segment grows.
  private static final long FULL_BYTES = 32L << 20;

  /// Two segments of the usual size: what comes back with less would be full again at once.
  private static final long ROOM_BYTES = 256L << 20;

  /// What copies leave free: a part of the disk, or so much of a large one.
  private static final int LEFT_SHARE = 20;

  private static final long LEFT_BYTES_MAX = 8L << 30;

  private final SegmentStore store;
  private final DataPlane plane;
  private final Executor mayBlock;
  private final AtomicBoolean hasRoomForCopies;
  private boolean isFull;

  private DiskWatch(
      ActorContext<Command> context,
      SegmentStore store,
      DataPlane plane,
      Executor mayBlock,
      AtomicBoolean hasRoomForCopies) {
    super(context);
    context.setLoggerName(DiskWatch.class);
    this.store = store;
    this.plane = plane;
    this.mayBlock = mayBlock;
    this.hasRoomForCopies = hasRoomForCopies;
  }

  /// @param hasRoomForCopies set to whether copies that others lost may be made here
  static Behavior<Command> create(
      SegmentStore store, DataPlane plane, Executor mayBlock, AtomicBoolean hasRoomForCopies) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Tick.TICK, TICK);
                  return new DiskWatch(context, store, plane, mayBlock, hasRoomForCopies);
                }));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Tick tick -> look();
      case Looked looked -> {
        onLooked(looked.usableBytes());
        long left = Math.min(looked.totalBytes() / LEFT_SHARE, LEFT_BYTES_MAX);
        roomForCopies(looked.usableBytes() >= left);
      }
    }
    return this;
  }

  private void look() {
    ActorRef<Command> self = getContext().getSelf();
    mayBlock.execute(() -> self.tell(room()));
  }

  private Looked room() {
    try {
      return new Looked(store.usableBytes(), Files.getFileStore(store.directory()).getTotalSpace());
    } catch (IOException e) {
      return new Looked(Long.MAX_VALUE, 0); // Whoever writes will hear what is wrong with the disk.
    }
  }

  private void roomForCopies(boolean hasRoom) {
    if (hasRoomForCopies.getAndSet(hasRoom) != hasRoom) {
      getContext()
          .getLog()
          .atLevel(hasRoom ? Level.INFO : Level.WARN)
          .addKeyValue("path", store.directory())
          .log(
              hasRoom
                  ? "this node accepts re-replication again"
                  : "this node accepts no re-replication: it would fill the disk");
    }
  }

  private void onLooked(long usableBytes) {
    boolean wasFull = isFull;
    isFull = usableBytes < (wasFull ? ROOM_BYTES : FULL_BYTES);
    if (isFull) {
      plane.tellFull();
    }
    if (isFull != wasFull) {
      getContext()
          .getLog()
          .atLevel(isFull ? Level.WARN : Level.INFO)
          .addKeyValue("path", store.directory())
          .addKeyValue("usableBytes", usableBytes)
          .log(
              isFull
                  ? "the disk is full: nothing new is written here while other nodes have room"
                  : "the disk has room again");
    }
  }
}
