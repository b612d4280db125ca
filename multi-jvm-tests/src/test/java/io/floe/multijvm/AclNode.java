package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// A Floe node or a Kafka broker that enforces ACLs. The clients of its default listener are the
/// superuser, and those of a second listener are Alice.
///
/// @param superuser the address of the default listener
/// @param alice the address of the second
record AclNode(String superuser, String alice, Admin admin) implements AutoCloseable {
  private static final String ALICE = "User:alice";

  AclNode(String superuser, String alice) {
    this(superuser, alice, Admin.create(Map.of("bootstrap.servers", superuser)));
  }

  static AclNode startFloe(Nodes nodes, Path directory) throws InterruptedException {
    int port = FreePorts.next();
    nodes.start(
        directory,
        "--set=floe.security.authorization.mode=enforce",
        "--set=floe.security.authorization.super-users=[\"User:admin\"]",
        "--set=floe.gateway.security.principal=User:admin",
        "--set=floe.gateway.listeners.alice.listen-port=" + port,
        "--set=floe.gateway.listeners.alice.security.principal=" + ALICE,
        "--set=floe.groups.kafka.group.initial.rebalance.delay.ms=0",
        "--set=floe.groups.kafka.group.streams.initial.rebalance.delay.ms=0");
    return new AclNode(nodes.bootstrap(), "127.0.0.1:" + port);
  }

  static AclBinding allow(
      AclOperation operation, ResourceType type, PatternType pattern, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, pattern),
        new AccessControlEntry(ALICE, "*", operation, AclPermissionType.ALLOW));
  }

  static AclBinding deny(AclOperation operation, ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry(ALICE, "*", operation, AclPermissionType.DENY));
  }

  /// Returns the topics' ids.
  Map<String, Uuid> createTopics(List<String> names) throws Exception {
    CreateTopicsResult created =
        admin.createTopics(names.stream().map(name -> new NewTopic(name, 1, (short) 1)).toList());
    Map<String, Uuid> ids = new HashMap<>();
    for (String name : names) {
      ids.put(name, created.topicId(name).get());
    }
    return ids;
  }

  /// Replaces all ACLs, and waits until the broker has them.
  void grant(List<AclBinding> acls) throws Exception {
    admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    admin.createAcls(acls).all().get();
    Eventually.eventually(
        () ->
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .containsExactlyInAnyOrderElementsOf(acls));
  }

  @Override
  public void close() {
    admin.close();
  }
}
