package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableRecord;
import java.util.List;
import java.util.function.Function;

/// Judges a [TableChange]. The comparison of versions is the only fence between the workers of a
/// table in the built-in catalog.
final class TableDecision {
  private final MetadataState state;

  /// A table's version is that of the metadata, so a later table of the same name repeats none.
  private final long nextVersion;

  TableDecision(MetadataState state) {
    this.state = state;
    nextVersion = state.version() + 1;
  }

  Decision decide(TableChange change) {
    return switch (change) {
      case TableChange.Create create -> create(create);
      case TableChange.Commit commit ->
          at(commit.name(), commit.version(), table -> commit(table, commit));
      case TableChange.Adopt adopt ->
          at(adopt.name(), adopt.version(), table -> adopt(table, adopt));
      case TableChange.BeginDrop(String name, long version) -> at(name, version, this::beginDrop);
      case TableChange.Forget(String name, long version) -> at(name, version, this::forget);
    };
  }

  private Decision create(TableChange.Create create) {
    TopicRecord topic = state.topic(create.topic());
    if (topic == null) {
      return refused(UNKNOWN_TOPIC, "topic " + create.topic() + " does not exist");
    }
    if (TableConfigs.mode(topic) != create.mode()
        || !topic.config(TableConfigs.CATALOG).equals(create.catalog())) {
      return refused(CONFLICT, "the table settings of topic " + topic.name() + " have changed");
    }
    for (TableRecord other : state.tables().byName().values()) {
      if (other.name().equals(topic.name())) {
        return conflict(other, "exists already");
      }
      if (other.location().equals(create.location())) {
        return conflict(other, "has the same location");
      }
    }
    List<Long> starts = topic.partitions().stream().map(PartitionRecord::logStartOffset).toList();
    return set(
        new TableRecord(
            topic.name(),
            topic.id(),
            create.mode(),
            create.catalog(),
            create.location(),
            state.clusterId(),
            nextVersion,
            "",
            starts,
            false,
            false));
  }

  private Decision at(String name, long version, Function<TableRecord, Decision> change) {
    TableRecord table = state.tables().byName().get(name);
    if (table == null) {
      return refused(CONFLICT, "table " + name + " does not exist");
    }
    return table.version() == version
        ? change.apply(table)
        : conflict(table, "is at version " + table.version() + ", not " + version);
  }

  private Decision commit(TableRecord table, TableChange.Commit commit) {
    if (table.isDropping()) {
      return conflict(table, "is being dropped");
    }
    if (isForeign(table)) {
      return conflict(table, "belongs to cluster " + table.clusterId());
    }
    if (table.hasMissedCompaction()) {
      return conflict(table, "lacks records that compaction may have removed");
    }
    TableRecord next =
        table.committed(
            state.clusterId(), nextVersion, commit.metadataLocation(), commit.offsets());
    return set(fallsIntoCompacted(table, next) ? next.withMissedCompaction(nextVersion) : next);
  }

  /// Whether a rollback needs records again that compaction was free to remove.
  private boolean fallsIntoCompacted(TableRecord before, TableRecord after) {
    TopicRecord topic = state.topic(before.topic());
    return topic != null
        && topic.partitions().stream()
            .anyMatch(
                each ->
                    after.offset(each.index())
                        < Math.min(before.offset(each.index()), each.compaction().cleanOffset()));
  }

  private Decision adopt(TableRecord table, TableChange.Adopt adopt) {
    return table.isDropping()
        ? conflict(table, "is being dropped")
        : set(
            table.committed(
                state.clusterId(), nextVersion, adopt.metadataLocation(), adopt.offsets()));
  }

  private Decision beginDrop(TableRecord table) {
    if (isEnabled(table)) {
      return stillEnabled(table);
    }
    return isForeign(table)
        ? conflict(table, "belongs to cluster " + table.clusterId() + ", so its files must be kept")
        : set(table.dropping(nextVersion));
  }

  private Decision forget(TableRecord table) {
    return isEnabled(table)
        ? stillEnabled(table)
        : new Decision.Accepted(List.of(new TableEvent.TableRemoved(table.name())));
  }

  private boolean isForeign(TableRecord table) {
    return !table.clusterId().equals(state.clusterId());
  }

  private boolean isEnabled(TableRecord table) {
    TopicRecord topic = state.topic(table.topic());
    return topic != null && TableConfigs.mode(topic) != null;
  }

  private static Decision set(TableRecord table) {
    return new Decision.Accepted(List.of(new TableEvent.TableSet(table)));
  }

  private static Decision stillEnabled(TableRecord table) {
    return conflict(table, "is enabled: set floe.table=off on its topic first");
  }

  private static Decision conflict(TableRecord table, String why) {
    return refused(CONFLICT, "table " + table.name() + " " + why);
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
