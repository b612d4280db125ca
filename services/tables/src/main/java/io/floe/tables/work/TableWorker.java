package io.floe.tables.work;

import io.floe.api.table.TableException;
import io.floe.api.table.TableStatus;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import io.floe.tables.host.TableFailures;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The steps that one node takes for one table. Each loads the table anew, and nothing that a
/// worker remembers matters for correctness, so several may run at once.
///
/// Thread-safety: one step at a time; the getters from any thread. Errors: see `TableFailures.of`.
public final class TableWorker {
  /// Its files need no spool.
  private static final long SMALL_ROUND_BYTES = 1 << 20;

  private final TableContext context;
  private final String name;
  private long roundBytes;
  private int nextPartition;
  private boolean hasConverted;
  private volatile List<Long> ends = List.of();
  private volatile @Nullable Committed committed;

  /// The last version that the worker has seen.
  public record Committed(String location, List<Long> offsets, TableStatus.Contents contents) {}

  /// The result of a round.
  ///
  /// @param obstacle why a partition stayed behind
  public record Outcome(
      boolean hasCommitted, boolean hasBacklog, @Nullable TableException obstacle) {}

  public TableWorker(TableContext context, String name) {
    this.context = context;
    this.name = name;
    roundBytes = context.limits().roundBytes();
  }

  public @Nullable Committed committed() {
    return committed;
  }

  /// The last stable offsets when the last round began.
  public List<Long> ends() {
    return ends;
  }

  /// How many offsets below [#ends] the table lacks.
  public long knownLag(TableRecord record) {
    List<Long> known = ends;
    Committed seen = committed;
    // The record may trail an external catalog.
    List<Long> loaded = seen == null ? List.of() : seen.offsets();
    long lag = 0;
    for (int i = 0; i < known.size(); i++) {
      lag += Math.max(0, known.get(i) - (i < loaded.size() ? loaded.get(i) : record.offset(i)));
    }
    return lag;
  }

  /// Runs a round. The first one registers the table.
  public Outcome convert() {
    MetadataState state = context.host().metadata();
    TopicRecord topic = state.topic(name);
    TableMode mode = topic == null ? null : TableConfigs.mode(topic);
    if (topic == null || mode == null) {
      return new Outcome(false, false, null);
    }
    if (!state.tables().byName().containsKey(name)) {
      ends = List.of();
      String catalog = topic.config(TableConfigs.CATALOG);
      String location =
          context.catalogs().newLocation(catalog, name, state.tables().byName().values());
      context.change(new TableChange.Create(topic.id(), mode, catalog, location));
    }
    TableRecord record = context.table(name);
    ends = context.host().ends(context.topic(record));
    TableVersion table = loadToChange(record);
    try (table) {
      if (table.base.currentSnapshot() != null
          && (record.metadataLocation().isEmpty()
              || !record.offsets().equals(table.checkpoint.offsets()))) {
        // An external catalog has taken a commit that the metadata missed, or was rolled back.
        context.change(
            new TableChange.Commit(
                name,
                record.version(),
                table.base.metadataFileLocation(),
                table.checkpoint.offsets()));
        return new Outcome(true, true, null);
      }
      ColumnConversion conversion = new ColumnConversion(table);
      // The two take turns, so that converting a large table does not hold its topic.
      boolean isConverting = hasConverted && conversion.isPending();
      hasConverted = !hasConverted && conversion.run();
      if (hasConverted) {
        committed = table.committed();
        return new Outcome(true, true, null);
      }
      Round round = Round.read(table, ends, roundBytes, nextPartition);
      boolean hasCommitted = round.commit();
      committed = table.committed();
      nextPartition = round.nextPartition();
      roundBytes = Math.min(2 * roundBytes, context.limits().roundBytes());
      return new Outcome(hasCommitted, round.hasBacklog() || isConverting, round.obstacle());
    } finally {
      if (table.io.hasSpoolFailed()) {
        roundBytes = SMALL_ROUND_BYTES;
      }
    }
  }

  /// Makes one commit of [Maintenance], and returns false if none was needed.
  public boolean maintain() {
    try (TableVersion table = loadToChange(context.table(name))) {
      if (!new Maintenance(table).run()) {
        return false;
      }
      committed = table.committed();
      return true;
    }
  }

  /// Runs an [OrphanSweep].
  public void sweep() {
    try (TableVersion table = loadToChange(context.table(name))) {
      if (table.isCollected() && table.base.currentSnapshot() != null) {
        SnapshotExpiry.requireValidProperties(table.base);
        OrphanSweep.run(table);
      }
    }
  }

  /// Loads a table that is off, for its status.
  public void inspect() {
    TableRecord record = context.table(name);
    if (!record.metadataLocation().isEmpty()) {
      load(record).close();
    }
  }

  /// Deletes a table that is being dropped.
  public void finishDrop() {
    TableRecord record = context.table(name);
    if (!record.isDropping()) {
      return;
    }
    if (context.owns(record)) {
      context.catalogs().of(record).drop(record);
      context.warehouse().list(record.location(), context.warehouse()::delete);
    }
    context.change(new TableChange.Forget(name, record.version()));
  }

  private TableVersion loadToChange(TableRecord record) {
    if (record.isDropping()) {
      throw TableFailures.unavailable("the table is being dropped");
    }
    List<String> causes = Resumption.causesInMetadata(context, record);
    if (!causes.isEmpty()) {
      throw TableFailures.stopped(
          causes.getFirst() + "; 'floe table resume --accept-loss' continues it");
    }
    context.requireConfirmedClock();
    return load(record);
  }

  private TableVersion load(TableRecord record) {
    TableVersion table = TableVersion.load(context, record);
    committed = table.base.currentSnapshot() == null ? null : table.committed();
    return table;
  }
}
