package io.floe.consensus.metadata.core;

import io.floe.model.TopicId;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorState;
import io.floe.model.security.Acl;
import java.util.List;

/// What an event does to the mirrors.
final class MirrorApply {
  private MirrorApply() {}

  static MirrorState apply(MirrorState state, MetadataEvent event) {
    return switch (event) {
      case MirrorEvent own -> own.applyTo(state);
      case MetadataEvent.TopicDeleted(TopicId id) ->
          state.isMirrored(id) ? state.withoutTopic(id) : state;
      case MetadataEvent.SegmentForceSealed forced ->
          state.diverged(
              forced.change().partition().topic(), "a forced seal has made the local offsets jump");
      case MetadataEvent.SegmentsGivenUp given ->
          state.diverged(given.partition().topic(), "local segments were given up");
      case MetadataEvent.AclsDeleted(List<Acl> acls) -> untagged(state, acls);
      default -> state;
    };
  }

  /// An ACL that somebody adds again belongs to no mirror.
  private static MirrorState untagged(MirrorState state, List<Acl> deleted) {
    MirrorState after = state;
    for (Mirror mirror : state.mirrors().values()) {
      after = after.with(mirror.withAcls(mirror.acls().minusAll(deleted)));
    }
    return after;
  }
}
