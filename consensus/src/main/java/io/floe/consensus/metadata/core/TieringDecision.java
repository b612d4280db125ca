package io.floe.consensus.metadata.core;

import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Judges a [TieringCommand], and the end of a topic's tiering.
final class TieringDecision {
  private final MetadataState before;
  private final TieringCommandRules rules;
  private final List<MetadataEvent> events = new ArrayList<>();

  /// With the events so far, because an item may build on an earlier one.
  private MetadataState state;

  private TieringDecision(MetadataState state, TieringCommandRules rules) {
    this.rules = rules;
    this.before = state;
    this.state = state;
  }

  static Decision decide(MetadataState state, TieringCommand command, TieringCommandRules rules) {
    TieringDecision decision = new TieringDecision(state, rules);
    String problem =
        switch (command) {
          case TieringCommand.CommitUploads commit ->
              decision.each(commit.objects(), decision::upload);
          case TieringCommand.Evict evict -> decision.each(evict.objects(), decision::evict);
          case TieringCommand.MarkObjects mark ->
              decision.each(mark.objects(), key -> decision.mark(key, mark.isDamaged()));
          case TieringCommand.Archive archive -> decision.archive(archive);
          case TieringCommand.BeginPoint begin -> decision.beginPoint(begin);
          case TieringCommand.CommitPoint commit -> decision.commitPoint(commit);
          case TieringCommand.BeginSweep begin -> decision.beginSweep(begin);
          case TieringCommand.Retire retire -> decision.retire(retire.clusterId());
        };
    return problem == null || !decision.events.isEmpty()
        ? new Decision.Accepted(decision.events)
        : new Decision.Refused(new Refusal(Refusal.Reason.CONFLICT, problem));
  }

  /// Returns the first item's problem.
  private <T> @Nullable String each(List<T> items, Function<T, @Nullable String> judge) {
    if (items.size() > MetadataLimits.TIERING_ITEMS_MAX) {
      return items.size() + " items are more than " + MetadataLimits.TIERING_ITEMS_MAX;
    }
    String first = null;
    for (T item : items) {
      String problem = judge.apply(item);
      first = first == null ? problem : first;
    }
    return first;
  }

  /// Returns null, for no problem.
  private @Nullable String accept(TieringEvent event) {
    events.add(event);
    state = MetadataApply.apply(state, event);
    return null;
  }

  /// Why a new object cannot be listed, or null.
  static @Nullable String keyProblem(MetadataState state, ObjectKey key) {
    return key.clusterId().equals(state.clusterId())
            && key.sweep() >= state.tiering().sweptBelow()
            && key.sweep() <= state.tiering().sweep()
        ? null
        : "object " + key + " may have been deleted by sweep " + state.tiering().sweep();
  }

  private @Nullable String upload(RemoteSegment.Uploaded object) {
    ObjectKey key = object.key();
    TopicRecord topic = state.topic(key.partition().topic());
    PartitionRecord partition = state.partition(key.partition());
    int index = partition == null ? -1 : partition.indexOf(key.segment());
    if (topic == null || partition == null || index < 0 || !topic.isTiered()) {
      return "segment " + key.segment() + " is not in a tiered partition";
    }
    SegmentRecord segment = partition.chain().get(index);
    if (!segment.isSealed() || segment.isEvicted() || segment.sealed().hasIntactObject()) {
      return "segment " + key.segment() + " needs no object";
    }
    if (index > 0 && partition.chain().get(index - 1).remote() == null) {
      return "the segment before " + key.segment() + " has no object yet";
    }
    if (object.digest() != segment.sealed().digest() && !segment.sealed().damaged()) {
      return "object " + key + " differs from its segment";
    }
    String problem = rules.refusesSweptUploads() ? keyProblem(state, key) : null;
    return problem != null
        ? problem
        : accept(new TieringEvent.RemoteSet(object.committedAt(before.version() + 1)));
  }

  /// The chain entry that has this object or root page, or null.
  private @Nullable RemoteSegment listed(ObjectKey key) {
    PartitionRecord partition = state.partition(key.partition());
    int index = partition == null ? -1 : partition.indexOf(key.segment());
    RemoteSegment remote =
        partition == null || index < 0 ? null : partition.chain().get(index).remote();
    return remote != null && remote.key().equals(key) ? remote : null;
  }

  private @Nullable String evict(ObjectKey key) {
    if (!(listed(key) instanceof RemoteSegment.Uploaded object) || object.isDamaged()) {
      return "object " + key + " is damaged, or belongs to no segment";
    }
    if (rules.evictsOnlyListed() && !state.tiering().lists(object)) {
      return "no restore point lists object " + key + " yet";
    }
    PartitionRecord partition = Objects.requireNonNull(state.partition(key.partition()));
    return partition.chain().get(partition.indexOf(key.segment())).isEvicted()
        ? null
        : accept(new TieringEvent.Evicted(key.partition(), key.segment()));
  }

  private @Nullable String mark(ObjectKey key, boolean isDamaged) {
    RemoteSegment remote = listed(key);
    return remote == null || remote.isDamaged() == isDamaged
        ? null
        : accept(new TieringEvent.RemoteSet(remote.withDamage(isDamaged)));
  }

  private @Nullable String archive(TieringCommand.Archive command) {
    PartitionId id = command.first().partition();
    TopicRecord topic = state.topic(id.topic());
    PartitionRecord partition = state.partition(id);
    RemoteSegment first = partition == null ? null : partition.chain().getFirst().remote();
    if (topic == null
        || partition == null
        || first == null
        || (rules.refusesStaleArchives() && !first.key().equals(command.first()))) {
      return "partition " + id + " does not begin with " + command.first();
    }
    List<SegmentRecord> chain = partition.chain();
    int entries = command.entries();
    // An evicted segment stays after the archive: its footer has the open transactions.
    int evicted = entries == 1 && chain.getFirst().isArchive() ? 1 : entries + 1;
    if (topic.isCompacted()
        || entries < 1
        || entries >= chain.size()
        || (rules.refusesStaleArchives()
            && !chain.subList(0, evicted).stream().allMatch(SegmentRecord::isEvicted))) {
      return "the first " + entries + " entries of partition " + id + " cannot be archived";
    }
    SegmentRecord archive = command.archive();
    if (!(archive.remote() instanceof RemoteSegment.Archived root)
        || !archive.isEvicted()
        || !root.key().partition().equals(id)
        || !root.key().segment().equals(archive.id())
        || (rules.refusesStaleArchives() && !covers(archive, partition, entries))) {
      return "the archive does not cover the entries that it replaces";
    }
    String problem = keyProblem(state, root.key());
    return problem != null
        ? problem
        : accept(new TieringEvent.PrefixArchived(id, entries, archive));
  }

  private static boolean covers(SegmentRecord archive, PartitionRecord partition, int entries) {
    SegmentRecord last = partition.chain().get(entries - 1);
    return archive.id().equals(last.id())
        && archive.sealed().endOffset() == last.sealed().endOffset()
        && archive.baseOffset() >= partition.chain().getFirst().baseOffset()
        && archive.baseOffset() <= partition.afterGaps(partition.logStartOffset());
  }

  private @Nullable String beginPoint(TieringCommand.BeginPoint command) {
    TieringState now = state.tiering();
    if (command.number() != now.begunPoint() + 1) {
      return "restore point " + now.begunPoint() + " has begun";
    }
    long token = now.begunPoint() == now.committedPoint() ? command.token() : now.token();
    return accept(
        new TieringEvent.StateSet(
            new TieringState(
                now.sweep(),
                now.sweepMillis(),
                command.number(),
                token,
                now.listedVersion(),
                now.points(),
                now.ancestors(),
                now.retired())));
  }

  private @Nullable String commitPoint(TieringCommand.CommitPoint command) {
    TieringState now = state.tiering();
    long number = command.point().number();
    if (number != now.begunPoint() || number == now.committedPoint()) {
      return "restore point " + number + " is not the one that is being written";
    }
    if (command.kept() < 1
        || command.kept() > MetadataLimits.RESTORE_POINTS_MAX
        || command.listedVersion() > state.version()) {
      return "restore point " + number + " is out of range";
    }
    List<TieringState.Point> points = new ArrayList<>(now.retainedBeside(command.kept()));
    points.add(command.point());
    return accept(
        new TieringEvent.StateSet(
            new TieringState(
                now.sweep(),
                now.sweepMillis(),
                number,
                now.token(),
                command.listedVersion(),
                points,
                now.ancestors(),
                now.retired())));
  }

  private @Nullable String beginSweep(TieringCommand.BeginSweep command) {
    TieringState now = state.tiering();
    return command.number() != now.sweep() + 1
        ? "sweep " + now.sweep() + " has begun"
        : accept(
            new TieringEvent.StateSet(
                new TieringState(
                    command.number(),
                    command.timeMillis(),
                    now.begunPoint(),
                    now.token(),
                    now.listedVersion(),
                    now.points(),
                    now.ancestors(),
                    now.retired())));
  }

  private @Nullable String retire(String clusterId) {
    TieringState now = state.tiering();
    if (!ClusterId.isRelative(state.clusterId(), clusterId)) {
      return "only another cluster with the same origin can be retired";
    }
    return now.retired().contains(clusterId)
        ? null
        : accept(
            new TieringEvent.StateSet(
                new TieringState(
                    now.sweep(),
                    now.sweepMillis(),
                    now.begunPoint(),
                    now.token(),
                    now.listedVersion(),
                    now.points(),
                    now.ancestors(),
                    now.retired().plus(clusterId))));
  }

  /// As in Kafka, a topic stops being tiered only by deleting what is evicted.
  ///
  /// @param altered the change of the settings, which the result includes
  static Decision disable(
      MetadataState state, TopicRecord topic, TopicRecord after, MetadataEvent altered) {
    if (!Boolean.parseBoolean(after.config(TopicConfigs.REMOTE_LOG_DELETE_ON_DISABLE))) {
      return invalid(
          "remote.storage.enable=false deletes the evicted records of topic "
              + topic.name()
              + ", so it needs remote.log.delete.on.disable=true; remote.log.copy.disable=true only stops the uploads");
    }
    List<MetadataEvent> events = new ArrayList<>();
    for (PartitionRecord partition : topic.partitions()) {
      PartitionId id = new PartitionId(topic.id(), partition.index());
      List<SegmentRecord> chain = partition.chain();
      int first = chain.size() - 1;
      while (first > 0 && !chain.get(first - 1).isEvicted()) {
        first--;
      }
      if (first > 0 && ScheduleConfigs.target(topic) != null) {
        return invalid(
            "schedule topic "
                + topic.name()
                + " has evicted segments, whose records may be pending, so it must stay tiered");
      }
      if (first > 0 && KeyConfigs.isVersioned(topic)) {
        return invalid(
            "versioned topic "
                + topic.name()
                + " has evicted segments, which its keys need, so it must stay tiered");
      }
      if (first > 0 && topic.isCompacted()) {
        return invalid(
            "topic "
                + topic.name()
                + " is compacted and has evicted segments, so it must stay tiered");
      }
      if (first > 0) {
        long start = Math.max(partition.logStartOffset(), chain.get(first).baseOffset());
        if (start
            > Math.max(partition.logStartOffset(), state.heldFrom(after, partition.index()))) {
          return invalid(
              "the table of topic "
                  + topic.name()
                  + " still needs evicted records: wait for it, or set floe.table=off");
        }
        events.add(
            new MetadataEvent.PartitionsTrimmed(
                List.of(new MetadataEvent.Trimmed(id, start, chain.get(first).id(), null)),
                List.of()));
      }
      events.add(new TieringEvent.UploadsDiscarded(id));
    }
    events.add(altered);
    return new Decision.Accepted(events);
  }

  private static Decision invalid(String message) {
    return new Decision.Refused(new Refusal(Refusal.Reason.INVALID_CONFIG, message));
  }
}
