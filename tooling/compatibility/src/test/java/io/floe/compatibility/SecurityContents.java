package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.MATCH;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The users, ACLs and quotas of a cluster at feature level 3, as the lines of a [Fixture].
///
/// ```
/// user  NAME MECHANISM ITERATIONS
/// acl   RESOURCE-TYPE PATTERN-TYPE NAME PRINCIPAL HOST OPERATION PERMISSION
/// quota {TYPE=NAME, …} KEY VALUE
/// ```
final class SecurityContents {
  private final Admin admin;
  private final List<String> lines = new ArrayList<>();

  private SecurityContents(KafkaClients kafka) {
    admin = kafka.admin();
  }

  static String password(String user) {
    return "pässword of " + user;
  }

  /// Creates, changes and deletes some of each, and returns what must remain. No quota applies to
  /// the tests' own clients.
  ///
  /// @param number 0 to 65,535; part of every name, so that calls do not affect each other
  /// @param level the cluster's feature level
  static List<String> write(KafkaClients kafka, int number, int level) throws Exception {
    SecurityContents contents = new SecurityContents(kafka);
    contents.writeUsers("-" + number);
    contents.writeAcls("-" + number);
    contents.writeQuotas("-" + number, "2001:db8:0:0:0:0:0:" + Integer.toHexString(number));
    if (level >= 6) {
      contents.setQuota(
          new HashMap<>(Map.of("user", "timed-" + number)), "request_percentage", 12.5);
    }
    return contents.lines;
  }

  private void writeUsers(String suffix) throws Exception {
    String both = "jürgen" + suffix;
    String changed = "changed" + suffix;
    String deleted = "deleted" + suffix;
    alterUsers(
        set(both, SCRAM_SHA_256, 4096),
        set(both, SCRAM_SHA_512, 8192),
        set(changed, SCRAM_SHA_256, 4096),
        set(deleted, SCRAM_SHA_512, 4096));
    alterUsers(
        set(changed, SCRAM_SHA_512, 5000),
        new UserScramCredentialDeletion(changed, SCRAM_SHA_256),
        new UserScramCredentialDeletion(deleted, SCRAM_SHA_512));
    lines.add(line("user", both, SCRAM_SHA_256, 4096));
    lines.add(line("user", both, SCRAM_SHA_512, 8192));
    lines.add(line("user", changed, SCRAM_SHA_512, 5000));
  }

  private static UserScramCredentialAlteration set(
      String user, ScramMechanism mechanism, int iterations) {
    return new UserScramCredentialUpsertion(
        user, new ScramCredentialInfo(mechanism, iterations), password(user));
  }

  private void alterUsers(UserScramCredentialAlteration... changes) throws Exception {
    Await.result(admin.alterUserScramCredentials(List.of(changes)).all());
  }

  private void writeAcls(String suffix) throws Exception {
    String principal = "User:jürgen" + suffix;
    List<AclBinding> acls = new ArrayList<>();
    for (AclOperation operation : AclOperation.values()) {
      if (operation != AclOperation.UNKNOWN && operation != AclOperation.ANY) {
        acls.add(
            new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", LITERAL),
                new AccessControlEntry(principal, "*", operation, ALLOW)));
      }
    }
    for (ResourceType type : ResourceType.values()) {
      if (!List.of(ResourceType.UNKNOWN, ResourceType.ANY, ResourceType.CLUSTER).contains(type)) {
        acls.add(
            new AclBinding(
                new ResourcePattern(type, "prefix" + suffix + ".", PREFIXED),
                new AccessControlEntry("User:*", "192.0.2.1", AclOperation.DESCRIBE, DENY)));
      }
    }
    Await.result(admin.createAcls(acls).all());
    var deleted =
        new AclBindingFilter(
            new ResourcePatternFilter(ResourceType.TOPIC, "prefix" + suffix + ".topic", MATCH),
            AccessControlEntryFilter.ANY);
    Await.result(admin.deleteAcls(List.of(deleted)).all());
    acls.stream().filter(acl -> !deleted.matches(acl)).forEach(acl -> lines.add(aclLine(acl)));
  }

  private void writeQuotas(String suffix, String address) throws Exception {
    Map<String, @Nullable String> anyUser = new HashMap<>();
    anyUser.put("user", null);
    anyUser.put("client-id", "app" + suffix);
    Map<String, @Nullable String> user = new HashMap<>(Map.of("user", "jürgen" + suffix));
    alterQuota(user, "consumer_byte_rate", 1.0);
    alterQuota(user, "consumer_byte_rate", null);
    setQuota(user, "producer_byte_rate", 1_048_576);
    setQuota(user, "controller_mutation_rate", 0.25);
    setQuota(anyUser, "consumer_byte_rate", 5e12);
    setQuota(new HashMap<>(Map.of("ip", address)), "connection_creation_rate", 20);
  }

  private void setQuota(Map<String, @Nullable String> entity, String key, double value)
      throws Exception {
    alterQuota(entity, key, value);
    lines.add(line("quota", new TreeMap<>(entity), key, value));
  }

  private void alterQuota(Map<String, @Nullable String> entity, String key, @Nullable Double value)
      throws Exception {
    var change =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(entity), List.of(new ClientQuotaAlteration.Op(key, value)));
    Await.result(admin.alterClientQuotas(List.of(change)).all());
  }

  static List<String> read(KafkaClients kafka) throws Exception {
    Admin admin = kafka.admin();
    List<String> lines = new ArrayList<>();
    for (var user : Await.result(admin.describeUserScramCredentials().all()).values()) {
      user.credentialInfos()
          .forEach(
              each -> lines.add(line("user", user.name(), each.mechanism(), each.iterations())));
    }
    for (var quotas :
        Await.result(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()).entrySet()) {
      Object entity = new TreeMap<>(quotas.getKey().entries());
      quotas.getValue().forEach((key, value) -> lines.add(line("quota", entity, key, value)));
    }
    try {
      Await.result(admin.describeAcls(AclBindingFilter.ANY).values())
          .forEach(acl -> lines.add(aclLine(acl)));
    } catch (ExecutionException e) {
      // The answer below level 3.
      if (!(e.getCause() instanceof SecurityDisabledException)) {
        throw e;
      }
    }
    return lines;
  }

  private static String aclLine(AclBinding acl) {
    ResourcePattern pattern = acl.pattern();
    AccessControlEntry entry = acl.entry();
    return line(
        "acl",
        pattern.resourceType(),
        pattern.patternType(),
        pattern.name(),
        entry.principal(),
        entry.host(),
        entry.operation(),
        entry.permissionType());
  }
}
