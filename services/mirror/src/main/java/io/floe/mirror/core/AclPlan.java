package io.floe.mirror.core;

import io.floe.model.metadata.MetadataLimits;
import io.floe.model.security.Acl;
import io.floe.model.security.Permission;
import io.floe.model.security.ResourceType;
import io.floe.model.security.SecurityRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The ACLs that a mirror keeps in this cluster.
///
/// It takes every DENY on topics, groups and transactional ids, and the ALLOWs that concern what it
/// copies. If a DENY cannot be stored here, it takes no ALLOW, since that would grant more than the
/// source does.
///
/// @param notCopied each with the reason
public record AclPlan(SortedSet<Acl> acls, List<String> notCopied) {
  private static final Set<ResourceType> COPIED_TYPES =
      EnumSet.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);

  public static final String NO_GRANTS = "all ALLOW ACLs: a DENY of the source cannot be copied";

  /// An ACL of the source.
  ///
  /// @param acl null if this release does not know one of its codes
  public record Entry(@Nullable Acl acl, boolean isDeny, String text) {}

  /// Additions and removals for one metadata command.
  public record Step(List<Acl> added, List<Acl> removed) {}

  public static AclPlan of(
      List<Entry> source,
      Collection<String> topics,
      Collection<String> groups,
      Predicate<String> groupFilter) {
    SortedSet<Acl> acls = new TreeSet<>();
    SortedSet<String> notCopied = new TreeSet<>();
    boolean lacksDeny = false;
    for (Entry entry : source) {
      Acl acl = entry.acl() == null ? null : entry.acl().withCanonicalHost();
      String problem =
          acl == null ? "Floe does not know its type or operation" : SecurityRules.problem(acl);
      if (acl != null && !COPIED_TYPES.contains(acl.resourceType())) {
        notCopied.add("ACL " + entry.text() + ": rights on a cluster and its users stay with it");
      } else if (acl == null || problem != null) {
        lacksDeny |= entry.isDeny();
        notCopied.add("ACL " + entry.text() + ": " + problem);
      } else if (entry.isDeny() || concerns(acl, topics, groups, groupFilter)) {
        acls.add(acl);
      }
    }
    List<String> notes = new ArrayList<>(notCopied);
    if (lacksDeny) {
      acls.removeIf(acl -> acl.permission() == Permission.ALLOW);
      notes.addFirst(NO_GRANTS);
    }
    return new AclPlan(acls, notes);
  }

  private static boolean concerns(
      Acl acl,
      Collection<String> topics,
      Collection<String> groups,
      Predicate<String> groupFilter) {
    return switch (acl.resourceType()) {
      case TOPIC -> topics.stream().anyMatch(acl::covers);
      case GROUP -> groupFilter.test(acl.name()) || groups.stream().anyMatch(acl::covers);
      default -> true;
    };
  }

  /// The way from the present ACLs to the plan. Restrictions come first, so that nobody ever has a
  /// right that neither state grants.
  ///
  /// @param tagged those that the mirror has added
  public List<Step> steps(Set<Acl> present, SortedSet<Acl> tagged) {
    List<Step> steps = new ArrayList<>();
    for (boolean isGrant : List.of(false, true)) {
      Permission toAdd = isGrant ? Permission.ALLOW : Permission.DENY;
      inParts(acls.stream().filter(acl -> acl.permission() == toAdd && !present.contains(acl)))
          .forEach(part -> steps.add(new Step(part, List.of())));
      inParts(tagged.stream().filter(acl -> acl.permission() != toAdd && !acls.contains(acl)))
          .forEach(part -> steps.add(new Step(List.of(), part)));
    }
    return steps;
  }

  private static Stream<List<Acl>> inParts(Stream<Acl> acls) {
    return acls.gather(Gatherers.windowFixed(MetadataLimits.ACLS_PER_CHANGE_MAX));
  }
}
