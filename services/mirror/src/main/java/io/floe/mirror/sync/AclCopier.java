package io.floe.mirror.sync;

import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.core.AclPlan;
import io.floe.mirror.source.Source;
import io.floe.model.metadata.MetadataState;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorTopic;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Keeps a mirror's ACLs equal to its [AclPlan].
public final class AclCopier {
  private AclCopier() {}

  /// Promoted topics count, so that their applications keep their rights.
  public static AclPlan plan(
      MetadataState state, Mirror mirror, Source source, Collection<String> groups) {
    List<String> topics =
        state.mirrors().topicsOf(mirror.name()).stream().map(MirrorTopic::name).toList();
    return AclPlan.of(source.acls(), topics, groups, mirror.spec().groupFilter());
  }

  /// The groups with offsets in any of the mirror's topics decide which group ACLs are copied.
  public static Set<String> topicNames(MetadataState state, Mirror mirror) {
    return state.mirrors().topicsOf(mirror.name()).stream()
        .map(MirrorTopic::name)
        .collect(Collectors.toSet());
  }

  /// Stops at the first refusal, since a later step may grant what an earlier one was to restrict.
  ///
  /// @param version of the mirror, from before the source was read
  public static List<String> apply(
      LocalCluster cluster, String mirror, long version, AclPlan plan) {
    for (AclPlan.Step step :
        plan.steps(cluster.metadata().security().acls(), cluster.mirror(mirror).acls())) {
      String refusal =
          cluster.change(
              new MirrorChange.ChangeAcls(mirror, version, step.added(), step.removed()));
      if (refusal != null) {
        return List.of("ACLs were not copied: " + refusal);
      }
    }
    return List.of();
  }
}
