package io.floe.simulation.cluster.transit;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.ParcelLimits;
import io.floe.consensus.transit.Route;
import io.floe.simulation.World;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The object store of a run, which delays, refuses and loses parcels, and the topic's setting,
/// which flips. A corrupt block fails its checksum, so it counts as a failed request.
public final class SimulatedTransit {
  public static final long GET_TIMEOUT_NANOS = 12 * World.MILLISECOND;
  public static final long STUBS_KEPT_NANOS = 60 * World.MILLISECOND;

  /// A parcel has one to four batches.
  static final ParcelLimits LIMITS =
      new ParcelLimits(4 * World.MILLISECOND, 12 * World.MILLISECOND, 500, 100, 50);

  public final TransitBug rules;
  private final World<?> world;
  private final Map<TransitCase, Long> cases = new EnumMap<>(TransitCase.class);

  /// The contents of each parcel that was ever stored.
  private final Map<BlockRef, List<Long>> stored = new HashMap<>();

  private final Set<BlockRef> deleted = new HashSet<>();
  private boolean isSettingOn = true;
  private long outageEndNanos;

  public SimulatedTransit(World<?> world, TransitBug bug) {
    this.world = world;
    rules = bug;
  }

  public void count(TransitCase reached) {
    cases.merge(reached, 1L, Long::sum);
  }

  public void sent(Route route) {
    count(TransitCase.of(route));
  }

  public Map<TransitCase, Long> cases() {
    return cases;
  }

  /// Whether the next batch finds `floe.transit=store`.
  boolean drawSetting() {
    if (world.strikes(isSettingOn ? 30 : 4)) {
      isSettingOn = !isSettingOn;
      count(TransitCase.SETTING_FLIPPED);
    }
    return isSettingOn;
  }

  /// @param onEnded never called if the request hangs
  void put(BlockRef block, List<Long> contents, Consumer<Boolean> onEnded) {
    request(
        isSuccess -> {
          if (isSuccess) {
            stored.put(block, contents);
            if (world.strikes(30)) {
              deleted.add(block);
            }
          }
          onEnded.accept(isSuccess);
        });
  }

  /// @param onEnded never called if the request hangs
  void get(BlockRef block, Consumer<Boolean> onEnded) {
    request(isSuccess -> onEnded.accept(isSuccess && !deleted.contains(block)));
  }

  void request(Consumer<Boolean> onEnded) {
    if (world.strikes(150)) {
      outageEndNanos = world.nowNanos() + 60 * World.MILLISECOND;
    }
    if (!world.isCalm() && world.nowNanos() < outageEndNanos) {
      return;
    }
    boolean isSuccess = !world.strikes(25);
    world.soon((world.strikes(20) ? 30 : 6) * World.MILLISECOND, () -> onEnded.accept(isSuccess));
  }

  /// Checks that a stub refers to a block that was stored with its batch.
  public void checkStub(BlockRef block, long content) {
    if (!stored.getOrDefault(block, List.of()).contains(content)) {
      throw new BrokenInvariant("P2 StubHasItsBody", block + " lacks batch " + content);
    }
  }
}
