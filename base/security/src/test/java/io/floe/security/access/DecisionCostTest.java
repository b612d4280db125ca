package io.floe.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.audit.NodeAudit;
import io.floe.security.settings.SecuritySettings;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

/// The work and the memory of decisions.
class DecisionCostTest {
  private static final Caller ALICE = new Caller("User:alice", "10.0.0.1", "kafka", "");

  @Test
  void aDecisionAmong100000AclsTakesFewComparisonsEvenAfterAChange() {
    AtomicLong comparisons = new AtomicLong();
    NavigableSet<Acl> acls =
        new TreeSet<>(
            (one, other) -> {
              comparisons.incrementAndGet();
              return one.compareTo(other);
            });
    for (int i = 0; i < 25_000; i++) {
      // Many names, many prefixes, and many principals and hosts on one name.
      acls.add(acl(PatternType.LITERAL, "orders-" + i, "User:alice", "*"));
      acls.add(acl(PatternType.PREFIXED, "order" + i, "User:bob", "*"));
      acls.add(acl(PatternType.LITERAL, "*", "User:u" + i, "*"));
      acls.add(acl(PatternType.PREFIXED, "orders", "User:alice", "10.1." + i));
    }
    AtomicReference<NavigableSet<Acl>> current = new AtomicReference<>(acls);
    Access access =
        new NodeAccess(
            SecuritySettings.Mode.ENFORCE, Set.of(), current::get, new NodeAudit(_ -> {}));
    Resource topic = Resource.topic("orders-7");
    assertThat(access.authorize(ALICE, AclOperation.READ, topic)).isTrue();

    comparisons.set(0);
    assertThat(access.authorize(ALICE, AclOperation.READ, topic)).isTrue();
    assertThat(comparisons).hasValue(0);

    acls.remove(acl(PatternType.LITERAL, "orders-7", "User:alice", "*"));
    current.set(Collections.unmodifiableNavigableSet(acls));
    assertThat(access.authorize(ALICE, AclOperation.READ, topic)).isFalse();
    assertThat(comparisons).hasValueLessThan(1_000);
  }

  private static Acl acl(PatternType pattern, String name, String principal, String host) {
    return new Acl(
        ResourceType.TOPIC, pattern, name, principal, host, AclOperation.READ, Permission.ALLOW);
  }

  @Test
  void theCacheStaysBoundedWhateverNamesArrive() {
    CachedDecisions decisions = new CachedDecisions(TreePSet.empty(), Set.of());

    assertThat(decisions.allows(ALICE, AclOperation.READ, ResourceType.GROUP, "x".repeat(1_000)))
        .isFalse();
    assertThat(decisions.size()).isZero();
    for (int i = 0; i < CachedDecisions.ENTRIES_MAX + 10; i++) {
      decisions.allows(ALICE, AclOperation.READ, ResourceType.GROUP, "g" + i);
    }
    assertThat(decisions.size()).isBetween(1, CachedDecisions.ENTRIES_MAX);
  }
}
