package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_CONFIG;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_NAME;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorState;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.mirror.MirrorTopic.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Judges the changes of a mirror itself, and of its topics' status. [MirrorCopyDecision] judges
/// what is copied from the source.
final class MirrorDecision {
  private final MetadataState state;
  private final MirrorState mirrors;
  private final List<MetadataEvent> events = new ArrayList<>();

  private MirrorDecision(MetadataState state) {
    this.state = state;
    mirrors = state.mirrors();
  }

  static Decision decide(MetadataState state, MirrorCommand command) {
    MirrorDecision own = new MirrorDecision(state);
    MirrorCopyDecision copy = new MirrorCopyDecision(state, command.avoid());
    return switch (command.change()) {
      case MirrorChange.Create create -> own.create(create);
      case MirrorChange.Alter alter ->
          at(
              state,
              alter.mirror(),
              alter.version(),
              mirror -> own.set(mirror, alter.spec(), mirror.isPaused()));
      case MirrorChange.SetPaused pause ->
          named(state, pause.mirror(), mirror -> own.pause(mirror, pause));
      case MirrorChange.Delete(String name) -> named(state, name, own::delete);
      case MirrorChange.Fence(String name) ->
          named(state, name, mirror -> own.set(mirror, mirror.spec(), mirror.isPaused()));
      case MirrorChange.Promote promote ->
          at(
              state,
              promote.mirror(),
              promote.version(),
              mirror -> own.promote(mirror, promote.topics()));
      case MirrorChange.Fail fail -> own.fail(fail);
      case MirrorChange.MarkComplete mark -> own.markComplete(mark);
      case MirrorChange.RequireVerification(TopicId id) -> own.requireVerification(id);
      case MirrorChange.Verified verified -> own.verified(verified);
      case MirrorChange.AddTopic add ->
          at(state, add.topic().mirror(), add.version(), _ -> copy.addTopic(add));
      case MirrorChange.AddPartitions add -> copy.addPartitions(add);
      case MirrorChange.Configure configure -> copy.configure(configure);
      case MirrorChange.BeginEpochs begin -> copy.beginEpochs(begin.items());
      case MirrorChange.Trim trim -> copy.trim(trim.items());
      case MirrorChange.ChangeAcls acls ->
          at(state, acls.mirror(), acls.version(), mirror -> copy.changeAcls(mirror, acls));
    };
  }

  private static Decision named(
      MetadataState state, String name, Function<Mirror, Decision> decide) {
    Mirror mirror = state.mirrors().mirrors().get(name);
    return mirror == null ? refused(CONFLICT, "there is no mirror " + name) : decide.apply(mirror);
  }

  private static Decision at(
      MetadataState state, String name, long version, Function<Mirror, Decision> decide) {
    return named(
        state,
        name,
        mirror ->
            mirror.version() == version
                ? decide.apply(mirror)
                : refused(CONFLICT, "mirror " + name + " has changed meanwhile"));
  }

  private Decision create(MirrorChange.Create create) {
    String problem = MirrorSpec.nameProblem("the mirror's name", create.mirror());
    if (problem != null) {
      return refused(INVALID_NAME, problem);
    }
    if (mirrors.mirrors().containsKey(create.mirror())) {
      return refused(CONFLICT, "mirror " + create.mirror() + " exists already");
    }
    if (create.sourceClusterId().equals(state.clusterId())) {
      return refused(INVALID_CONFIG, "the source is this cluster");
    }
    if (mirrors.mirrors().size() >= MirrorLimits.MIRRORS_MAX) {
      return refused(
          LIMIT_REACHED, "the cluster has " + MirrorLimits.MIRRORS_MAX + " mirrors, its limit");
    }
    long jump = create.producerIdJump();
    if (jump < 0 || jump > Long.MAX_VALUE - state.nextProducerId()) {
      return refused(LIMIT_REACHED, "all producer ids are used up");
    }
    events.add(
        new MirrorEvent.MirrorSet(
            create.mirror(), create.spec(), create.sourceClusterId(), false, state.version() + 1));
    events.add(new MirrorEvent.ProducerIdsSkipped(state.nextProducerId() + jump));
    return new Decision.Accepted(events);
  }

  private Decision set(Mirror mirror, MirrorSpec spec, boolean isPaused) {
    events.add(
        new MirrorEvent.MirrorSet(
            mirror.name(), spec, mirror.sourceClusterId(), isPaused, state.version() + 1));
    return new Decision.Accepted(events);
  }

  private Decision pause(Mirror mirror, MirrorChange.SetPaused pause) {
    boolean isWhole = pause.topics().isEmpty();
    List<TopicId> ids =
        isWhole
            ? mirrors.topicsOf(mirror.name()).stream().map(MirrorTopic::id).toList()
            : pause.topics();
    for (TopicId id : ids) {
      MirrorTopic topic = mirrored(mirror, id);
      if (topic == null || topic.status() == Status.DIVERGED) {
        if (!isWhole) {
          return topic == null
              ? notMirrored(id)
              : refused(
                  CONFLICT,
                  "topic "
                      + topic.name()
                      + " has diverged from its source: fail it over, or delete it to copy it again");
        }
      } else if (pause.isPaused()
          ? topic.status() == Status.MIRRORING
          : topic.status() != Status.MIRRORING) {
        events.add(
            new MirrorEvent.TopicSet(
                topic.with(pause.isPaused() ? Status.PAUSED : Status.MIRRORING, "")));
      }
    }
    return set(mirror, mirror.spec(), pause.isPaused() && (isWhole || mirror.isPaused()));
  }

  private Decision delete(Mirror mirror) {
    List<MirrorTopic> left =
        mirrors.topicsOf(mirror.name()).stream().filter(MirrorTopic::isMirrored).toList();
    return left.isEmpty()
        ? new Decision.Accepted(List.of(new MirrorEvent.MirrorDeleted(mirror.name())))
        : refused(
            CONFLICT,
            ("mirror %s still has %s mirrored topics, among them %s: promote them, fail them over,"
                    + " or pause the mirror and delete them")
                .formatted(mirror.name(), left.size(), left.getFirst().name()));
  }

  private Decision promote(Mirror mirror, List<MirrorChange.Promoted> promoted) {
    for (MirrorChange.Promoted item : promoted) {
      MirrorTopic topic = mirrored(mirror, item.topic());
      TopicRecord record = state.topic(item.topic());
      if (topic == null || record == null) {
        return notMirrored(item.topic());
      }
      List<Long> ends = item.ends();
      if (!ends.isEmpty()
          && (topic.status() != Status.MIRRORING
              || topic.needsVerification()
              || ends.size() != record.partitions().size())) {
        return refused(CONFLICT, "topic " + topic.name() + " has changed meanwhile");
      }
      events.add(new MirrorEvent.TopicSet(topic.with(Status.PROMOTED, "")));
      for (int index = 0; index < ends.size(); index++) {
        PartitionId id = new PartitionId(topic.id(), index);
        events.add(
            new MirrorEvent.PartitionSet(id, mirrors.partition(id).promotedAt(ends.get(index))));
      }
    }
    return set(mirror, mirror.spec(), mirror.isPaused());
  }

  /// The first reason stays, unless the new one is final.
  private Decision fail(MirrorChange.Fail fail) {
    MirrorTopic topic = mirrors.mirrored(fail.topic());
    if (topic == null) {
      return notMirrored(fail.topic());
    }
    if (!topic.hasFailed() || (fail.hasDiverged() && topic.status() == Status.FAILED)) {
      events.add(
          new MirrorEvent.TopicSet(
              topic.with(fail.hasDiverged() ? Status.DIVERGED : Status.FAILED, fail.reason())));
    }
    return new Decision.Accepted(events);
  }

  private Decision markComplete(MirrorChange.MarkComplete mark) {
    for (TopicId id : mark.topics()) {
      MirrorTopic topic = mirrors.mirrored(id);
      if (topic != null && !topic.needsVerification() && topic.completeMillis() < mark.millis()) {
        events.add(new MirrorEvent.TopicSet(topic.completeAt(mark.millis())));
      }
    }
    return new Decision.Accepted(events);
  }

  private Decision requireVerification(TopicId id) {
    MirrorTopic topic = mirrors.mirrored(id);
    if (topic == null) {
      return notMirrored(id);
    }
    events.add(new MirrorEvent.TopicSet(topic.completeAt(-(state.version() + 1))));
    return new Decision.Accepted(events);
  }

  private Decision verified(MirrorChange.Verified verified) {
    MirrorTopic topic = mirrors.mirrored(verified.topic());
    if (topic == null) {
      return notMirrored(verified.topic());
    }
    if (topic.completeMillis() != verified.expected()) {
      return refused(CONFLICT, "topic " + topic.name() + " has changed meanwhile");
    }
    events.add(new MirrorEvent.TopicSet(topic.completeAt(verified.millis())));
    return new Decision.Accepted(events);
  }

  private @Nullable MirrorTopic mirrored(Mirror mirror, TopicId id) {
    MirrorTopic topic = mirrors.mirrored(id);
    return topic != null && topic.mirror().equals(mirror.name()) ? topic : null;
  }

  static Decision notMirrored(TopicId id) {
    return refused(CONFLICT, "the topic with id " + id + " is no longer mirrored");
  }

  static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
