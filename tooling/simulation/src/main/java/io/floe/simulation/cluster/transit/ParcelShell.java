package io.floe.simulation.cluster.transit;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.ParcelCore;
import io.floe.consensus.transit.Route;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.simulation.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of one process's [ParcelCore], with its downloads.
///
/// @param <R> a request to append
public final class ParcelShell<R> {
  private static final long PROBE_NANOS = 10 * World.MILLISECOND;

  /// The process that the shell runs in.
  public interface Host<R> {
    NodeId id();

    /// Wraps an action so that it runs only while this process lives.
    Runnable event(Runnable action);

    /// Gives a request to the partition as it is served now.
    void append(PartitionId partition, R request);
  }

  /// How a batch is to reach the followers in other racks.
  ///
  /// @param block set with [Route#STORE] alone
  public record Passage(Route route, @Nullable BlockRef block) {}

  private record Arrival<R>(long number, PartitionId partition, long content, R request) {}

  private final World<?> world;
  private final SimulatedTransit transit;
  private final Host<R> host;
  private final ParcelCore<Arrival<R>> core;
  private final IdentityHashMap<R, Passage> passages = new IdentityHashMap<>();
  private final Map<Long, BlockRef> blocks = new HashMap<>();
  private final Map<PartitionId, Long> lastAppended = new HashMap<>();
  private final Deque<Arrival<R>> released = new ArrayDeque<>();
  private List<Arrival<R>> packed = new ArrayList<>();
  private long arrivals;

  public ParcelShell(World<?> world, SimulatedTransit transit, Host<R> host) {
    this.world = world;
    this.transit = transit;
    this.host = host;
    core = new ParcelCore<>(SimulatedTransit.LIMITS, transit.rules, new Effects());
    core.probePassed();
    world.after(PROBE_NANOS, host.event(this::probe));
  }

  private void probe() {
    if (core.avoidedFor() != null) {
      transit.count(TransitCase.STORE_AVOIDED);
      transit.request(isSuccess -> host.event(isSuccess ? core::probePassed : () -> {}).run());
    }
    world.after(PROBE_NANOS, host.event(this::probe));
  }

  public void send(PartitionId partition, R request, long content, int sizeBytes) {
    Arrival<R> arrival = new Arrival<>(++arrivals, partition, content, request);
    boolean isStore = transit.drawSetting();
    Route direct =
        isStore
            ? core.add(partition, arrival, sizeBytes - BatchHeader.SIZE_BYTES, world.nowNanos())
            : core.pass(partition, arrival, Route.SMALL);
    if (direct != null) {
      passages.put(request, new Passage(direct, null));
      append(arrival);
    } else if (!isStore) {
      transit.count(TransitCase.QUEUED_BEHIND_A_PARCEL);
    }
  }

  /// Notes how another node's parcels have carried a request.
  public void relayed(R request, Passage passage) {
    passages.put(request, passage);
  }

  public Passage passageOf(R request) {
    return passages.getOrDefault(request, new Passage(Route.SMALL, null));
  }

  /// Loads a block, and tells within the timeout whether that has succeeded.
  public void load(BlockRef block, Consumer<Boolean> onEnded) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    Consumer<Route> end =
        outcome -> {
          if (!hasEnded.getAndSet(true)) {
            transit.count(
                outcome == Route.STORE ? TransitCase.BLOCK_LOADED : TransitCase.BLOCK_LOST);
            core.downloaded(outcome);
            onEnded.accept(outcome == Route.STORE);
          }
        };
    Runnable loaded = host.event(() -> end.accept(Route.STORE));
    Runnable failed = host.event(() -> end.accept(Route.FAILED));
    if (core.avoidedFor() == null) {
      transit.get(block, isSuccess -> (isSuccess ? loaded : failed).run());
      world.after(SimulatedTransit.GET_TIMEOUT_NANOS, host.event(() -> end.accept(Route.SLOW)));
    } else {
      world.after(1, failed);
    }
  }

  private void append(Arrival<R> arrival) {
    Long last = lastAppended.put(arrival.partition(), arrival.number());
    if (last != null && last > arrival.number()) {
      throw new BrokenInvariant(
          "P3 ParcelsKeepOrder", "append " + last + " has overtaken " + arrival.number());
    }
    host.append(arrival.partition(), arrival.request());
  }

  private void deliver() {
    Arrival<R> arrival = released.remove();
    append(arrival);
    boolean _ = core.delivered(arrival.partition());
  }

  private final class Effects implements ParcelCore.Effects<Arrival<R>> {
    @Override
    public int pack(Arrival<R> item) {
      if (world.strikes(40)) {
        return 0;
      }
      packed.add(item);
      return 1;
    }

    @Override
    public void upload(long parcel) {
      BlockRef block = new BlockRef(host.id(), parcel, 0, world.nowNanos(), 0, 1, 0);
      packed.forEach(each -> blocks.put(each.number(), block));
      Runnable stored = host.event(() -> core.uploaded(parcel, true));
      Runnable failed = host.event(() -> core.uploaded(parcel, false));
      transit.put(
          block,
          packed.stream().map(Arrival::content).toList(),
          isSuccess -> (isSuccess ? stored : failed).run());
      skipUpload();
    }

    @Override
    public void skipUpload() {
      packed = new ArrayList<>();
    }

    @Override
    public void release(Arrival<R> item, Route route) {
      BlockRef block = blocks.remove(item.number());
      passages.put(item.request(), new Passage(route, route == Route.STORE ? block : null));
      released.add(item);
      world.soon(World.MILLISECOND, host.event(ParcelShell.this::deliver));
    }

    @Override
    public void wakeAt(long nanos) {
      world.after(nanos - world.nowNanos(), host.event(() -> core.tick(world.nowNanos())));
    }
  }
}
