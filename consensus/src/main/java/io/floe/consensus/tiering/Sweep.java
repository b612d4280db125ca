package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Deletes the objects that nothing needs. Nothing else deletes any.
///
/// [#begin] raises the sweep number to n, after which no key below n − 1 can be committed, and then
/// writes a restore point. [#delete] lists the pins, and deletes the keys below n − 1 that no
/// retained point and no pin reaches. Any read error stops it.
///
/// Thread-safety: none; the two steps may run on different threads.
public final class Sweep {
  /// What a sweep has deleted.
  public record Result(long objects, long bytes) {}

  private static final int DELETIONS_AT_ONCE = 1_000;

  private final Catalog catalog;
  private final TieringRules rules;
  private final String clusterId;
  private final long number;
  private final SortedSet<String> retired;
  private final List<Catalog.Pin> pins = new ArrayList<>();

  /// By the keys' nonces. A collision only keeps an object.
  private final LongSet reached = new LongSet();

  private final Set<Long> visitedPages = new TreeSet<>();
  private List<TieringState.Point> retained = List.of();
  private long objects;
  private long bytes;

  private Sweep(Bucket bucket, MetadataState state, TieringRules rules) {
    this.catalog = new Catalog(bucket);
    this.rules = rules;
    clusterId = state.clusterId();
    number = state.tiering().sweep() + 1;
    retired = state.tiering().retired();
  }

  public static Sweep begin(Bucket bucket, TieringHost host, PointWriter points, TieringRules rules)
      throws TieringException {
    Sweep sweep = new Sweep(bucket, host.metadata(), rules);
    // Without this check, an outage of the store would void the keys of running uploads.
    sweep.catalog.requireMarker(sweep.clusterId);
    host.commit(new TieringCommand.BeginSweep(sweep.number, host.nowMillis()));
    if (!rules.listsPinsAfterPoint()) {
      sweep.listPins();
    }
    sweep.retained = points.write();
    return sweep;
  }

  public Result delete() throws TieringException {
    for (String dead : retired) {
      // Before the pins are listed: a restore that has missed this sweep then finds no point.
      for (Catalog.Listed point : catalog.points(dead)) {
        delete(point.key(), point.sizeBytes());
      }
    }
    if (rules.listsPinsAfterPoint()) {
      listPins();
    }
    for (TieringState.Point point : retained) {
      reach(catalog.read(clusterId, point));
    }
    for (Catalog.Pin pin : pins) {
      reach(RestorePoint.read(catalog.bucket(), pin.key(), pin.sizeBytes()));
    }
    for (Catalog.Listed point : catalog.points(clusterId)) {
      if (point.number() < retained.getLast().number()
          && retained.stream().noneMatch(each -> each.number() == point.number())) {
        delete(point.key(), point.sizeBytes());
      }
    }
    deleteUnreached(clusterId, number - 1);
    for (String dead : retired) {
      deleteUnreached(dead, Long.MAX_VALUE);
    }
    return new Result(objects, bytes);
  }

  /// This cluster's own pins hold nothing against itself, and those of dead clusters nothing.
  private void listPins() throws TieringException {
    pins.addAll(catalog.pins(clusterId));
    for (String dead : retired) {
      pins.addAll(catalog.pins(dead));
    }
    for (Catalog.Pin pin : pins) {
      if (retired.contains(pin.holder())) {
        delete(pin.key(), pin.sizeBytes());
      }
    }
    pins.removeIf(pin -> pin.holder().equals(clusterId) || retired.contains(pin.holder()));
  }

  private void reach(RestorePoint point) throws TieringException {
    for (TopicRecord topic : point.copy().state().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        reach(partition.chain());
      }
    }
  }

  private void reach(List<SegmentRecord> entries) throws TieringException {
    for (SegmentRecord entry : entries) {
      RemoteSegment remote = entry.remote();
      if (remote != null) {
        reached.add(remote.key().nonce());
      }
      if (remote instanceof RemoteSegment.Archived archive
          && visitedPages.add(archive.key().nonce())) {
        try {
          reach(IndexPage.read(catalog.bucket(), archive));
        } catch (TieringException e) {
          if (rules.stopsAtUnreadablePage()) {
            throw e;
          }
        }
      }
    }
  }

  private void deleteUnreached(String owner, long sweepBelow) throws TieringException {
    List<String> unreached = new ArrayList<>();
    catalog
        .bucket()
        .list(
            owner + "/",
            (text, sizeBytes) -> {
              ObjectKey key = ObjectKey.parse(text).orElse(null);
              if (key != null && key.sweep() < sweepBelow && !reached.contains(key.nonce())) {
                unreached.add(text);
                bytes += sizeBytes;
              }
              if (unreached.size() == DELETIONS_AT_ONCE) {
                deleteAll(unreached);
              }
            });
    deleteAll(unreached);
  }

  private void deleteAll(List<String> keys) throws TieringException {
    catalog.bucket().deleteAll(keys);
    objects += keys.size();
    keys.clear();
  }

  private void delete(String key, long sizeBytes) throws TieringException {
    catalog.bucket().delete(key);
    objects++;
    bytes += sizeBytes;
  }
}
