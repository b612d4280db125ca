package io.floe.actors.transit;

import io.floe.api.jobs.Jobs;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.ParcelCore;
import io.floe.consensus.transit.ParcelLimits;
import io.floe.consensus.transit.Route;
import io.floe.consensus.transit.TransitRules;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.objects.ObjectStoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The shell of a node's [ParcelCore]. It copies batch bodies into blocks, uploads them, and passes
/// the rebuilt batches on from one thread, which keeps their order.
///
/// Thread-safety: any thread; nothing blocks. No callback runs under the lock.
public final class Parcels {
  private static final Logger LOG = LoggerFactory.getLogger(Parcels.class);
  private static final int UPLOADS_MAX = 8;

  /// Where a batch goes after its parcel. Exactly one method is called, once.
  public interface Destination {
    /// Gives the batch to its writer.
    ///
    /// @param onTaken to be called once when `batch` is no longer needed
    void append(ByteBuffer batch, Runnable onTaken, Passage passage);

    /// The node has stopped.
    void refuse();

    /// Whether the writer is on another node, which this one follows.
    default boolean isRelay() {
      return false;
    }
  }

  /// A block of the open parcel, or of one that is not yet released.
  private static final class Packed {
    final Block block;

    /// Set before the core hears that the upload has succeeded.
    @Nullable BlockRef place;

    boolean hasRelayed;

    Packed(Block block) {
      this.block = block;
    }
  }

  private static final class Waiting {
    final PartitionId partition;
    final List<NodeId> followers;
    final Destination destination;

    /// The caller's batch, or a copy of its header once the body is packed.
    ByteBuffer bytes;

    /// Gives back what holds the body: the caller's buffer, or the block.
    Runnable onTaken;

    @Nullable Packed packed;
    int position;

    Waiting(
        PartitionId partition,
        List<NodeId> followers,
        ByteBuffer bytes,
        Runnable onTaken,
        Destination destination) {
      this.partition = partition;
      this.followers = followers;
      this.bytes = bytes;
      this.onTaken = onTaken;
      this.destination = destination;
    }
  }

  private record Released(Waiting item, Passage passage) {}

  final OwnBlocks own = new OwnBlocks();

  private final ParcelStore store;
  private final PagePool pages;
  private final Jobs jobs;
  private final Executor uploads;
  private final Executor deliveries;
  private final ParcelCore<Waiting> core;

  /// The partitions that have items here. Other topics' appends read it without the lock.
  private final Set<PartitionId> busy = ConcurrentHashMap.newKeySet();

  private final Map<List<NodeId>, Packed> openBlocks = new LinkedHashMap<>();
  private final List<Released> released = new ArrayList<>();
  private volatile @Nullable Route avoidedFor;

  Parcels(ParcelStore store, PagePool pages, ParcelLimits limits, Jobs jobs) {
    this.store = store;
    this.pages = pages;
    this.jobs = jobs;
    // The pages bound both queues.
    uploads = jobs.pool("transit-put", UPLOADS_MAX, Integer.MAX_VALUE);
    deliveries = jobs.pool("transit-release", 1, Integer.MAX_VALUE);
    core = new ParcelCore<>(limits, TransitRules.SAFE, new Effects());
    avoidedFor = core.avoidedFor();
  }

  /// Whether a batch of this partition could overtake one that is here.
  public boolean isBusy(PartitionId partition) {
    return busy.contains(partition);
  }

  /// Passes a batch on, after all earlier ones of its partition.
  ///
  /// @param followers those that should get it through the store, in order; empty for none
  /// @param onTaken called once when `batch` is no longer needed
  public void send(
      PartitionId partition,
      List<NodeId> followers,
      ByteBuffer batch,
      Runnable onTaken,
      Destination destination) {
    Waiting item = new Waiting(partition, followers, batch, onTaken, destination);
    int bodyBytes = batch.remaining() - BatchHeader.SIZE_BYTES;
    Route direct;
    List<Released> refused;
    synchronized (this) {
      direct =
          followers.isEmpty() || bodyBytes <= 0
              ? core.pass(partition, item, Route.SMALL)
              : core.add(partition, item, bodyBytes, System.nanoTime());
      if (direct == null) {
        busy.add(partition);
      }
      refused = afterStep();
    }
    refuse(refused);
    if (direct != null) {
      destination.append(batch, onTaken, new Passage(direct, null, 0));
    } else if (item.packed != null) {
      onTaken.run();
    }
  }

  @Nullable Route avoidedFor() {
    return avoidedFor;
  }

  void downloaded(Route outcome) {
    step(() -> core.downloaded(outcome));
  }

  void probePassed() {
    step(core::probePassed);
  }

  void stop() {
    step(core::stop);
  }

  private void step(Runnable event) {
    List<Released> refused;
    synchronized (this) {
      event.run();
      refused = afterStep();
    }
    refuse(refused);
  }

  /// Hands the released items to their thread, or returns them if the node has stopped. Their
  /// partitions then stay busy, so that no later batch takes their place.
  private List<Released> afterStep() {
    Route cause = core.avoidedFor();
    if (cause != avoidedFor) {
      avoidedFor = cause;
      if (cause == null) {
        LOG.info("replication between racks uses the object store");
      } else {
        LOG.atWarn().addKeyValue("cause", cause).log("replication avoids the object store");
      }
    }
    if (released.isEmpty()) {
      return List.of();
    }
    List<Released> items = List.copyOf(released);
    released.clear();
    try {
      deliveries.execute(() -> deliver(items));
      return List.of();
    } catch (RejectedExecutionException stopped) {
      return items;
    }
  }

  private static void refuse(List<Released> items) {
    for (Released each : items) {
      each.item().onTaken.run();
      each.item().destination.refuse();
    }
  }

  private void deliver(List<Released> items) {
    for (Released each : items) {
      Waiting item = each.item();
      ByteBuffer batch = item.bytes;
      if (item.packed != null) {
        batch = ByteBuffer.allocate(BatchHeader.sizeBytes(item.bytes, 0)).put(item.bytes);
        item.packed.block.read(item.position, batch.remaining(), batch);
        batch.flip();
      }
      item.destination.append(batch, item.onTaken, each.passage());
    }
    synchronized (this) {
      for (Released each : items) {
        if (core.delivered(each.item().partition)) {
          busy.remove(each.item().partition);
        }
      }
    }
  }

  private void put(long parcel, List<Packed> blocks) {
    boolean isStored = false;
    try {
      // A parcel that waited behind uploads that hang was released long ago.
      if (avoidedFor == null) {
        List<BlockRef> places = store.put(parcel, blocks.stream().map(each -> each.block).toList());
        for (int i = 0; i < blocks.size(); i++) {
          Packed packed = blocks.get(i);
          packed.place = places.get(i);
          if (packed.hasRelayed) {
            own.keep(places.get(i), packed.block);
          }
        }
        isStored = true;
      }
    } catch (ObjectStoreException e) {
      LOG.atDebug().addKeyValue("cause", e.getMessage()).log("a parcel was not uploaded");
    } finally {
      blocks.forEach(each -> each.block.release());
      boolean result = isStored;
      step(() -> core.uploaded(parcel, result));
    }
  }

  private final class Effects implements ParcelCore.Effects<Waiting> {
    @Override
    public int pack(Waiting item) {
      ByteBuffer batch = item.bytes;
      int bodyBytes = batch.remaining() - BatchHeader.SIZE_BYTES;
      Packed packed = openBlocks.get(item.followers);
      if (packed == null) {
        packed = new Packed(new Block(pages));
      }
      Block block = packed.block;
      int position = block.sizeBytes();
      while (!block.tryGrow(bodyBytes)) {
        if (!own.releaseOldest()) {
          return 0;
        }
      }
      packed.hasRelayed |= item.destination.isRelay();
      block.write(position, batch, batch.position() + BatchHeader.SIZE_BYTES, bodyBytes);
      block.retain();
      openBlocks.put(item.followers, packed);
      item.packed = packed;
      item.position = position;
      item.onTaken = block::release;
      item.bytes =
          ByteBuffer.allocate(BatchHeader.SIZE_BYTES)
              .put(0, batch, batch.position(), BatchHeader.SIZE_BYTES);
      return openBlocks.size();
    }

    @Override
    public void upload(long parcel) {
      List<Packed> blocks = List.copyOf(openBlocks.values());
      try {
        uploads.execute(() -> put(parcel, blocks));
        openBlocks.clear();
      } catch (RejectedExecutionException stopped) {
        skipUpload();
      }
    }

    @Override
    public void skipUpload() {
      openBlocks.values().forEach(each -> each.block.release());
      openBlocks.clear();
    }

    @Override
    public void release(Waiting item, Route route) {
      BlockRef place = route == Route.STORE ? Objects.requireNonNull(item.packed).place : null;
      released.add(new Released(item, new Passage(route, place, item.position)));
    }

    @Override
    public void wakeAt(long nanos) {
      var _ =
          jobs.after(
              "transit-timer",
              Duration.ofNanos(nanos - System.nanoTime()),
              () -> step(() -> core.tick(System.nanoTime())));
    }
  }
}
