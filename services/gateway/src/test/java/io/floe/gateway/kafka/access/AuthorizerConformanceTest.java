package io.floe.gateway.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.access.NodeAccess;
import io.floe.security.audit.NodeAudit;
import io.floe.security.settings.SecuritySettings;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Test;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/// Random ACL sets, decided by Floe and by Kafka's `StandardAuthorizer`.
class AuthorizerConformanceTest {
  private static final int SEEDS = Boolean.getBoolean("floe.test.full") ? 5_000 : 200;
  private static final String ROOT = "User:root";
  private static final List<String> USERS = List.of("User:alice", "User:alice2", "User:bob", ROOT);
  private static final List<String> HOSTS = List.of("10.0.0.1", "10.0.0.12", "0:0:0:0:0:0:0:1");
  private static final List<ResourceType> TYPES =
      List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.USER);

  /// Any but ALL can be asked for.
  private static final List<AclOperation> ASKED =
      List.of(AclOperation.values()).subList(1, AclOperation.values().length);

  private final AtomicReference<PSortedSet<Acl>> acls = new AtomicReference<>();
  private final Access floe =
      new NodeAccess(
          SecuritySettings.Mode.ENFORCE, Set.of(ROOT), acls::get, new NodeAudit(_ -> {}));
  private final StandardAuthorizer kafka = new StandardAuthorizer();
  private final Map<String, Integer> seen = new TreeMap<>();

  @Test
  void randomAclsAreDecidedAsKafkaDecidesThem() throws IOException {
    try (Metrics metrics = new Metrics()) {
      kafka.configure(Map.of(StandardAuthorizer.SUPER_USERS_CONFIG, ROOT));
      kafka.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
      kafka.completeInitialLoad();
      for (int seed = 1; seed <= SEEDS; seed++) {
        compare(seed);
      }
      kafka.close();
    }
    assertThat(seen).hasSize(4).allSatisfy((_, count) -> assertThat(count).isGreaterThan(SEEDS));
  }

  @Test
  void unlikeInKafkaAWildcardDenialCoversANameThatBeginsWithTheWildcard() {
    Resource group = Resource.group("*a");
    Acl denial =
        new Acl(
            ResourceType.GROUP,
            PatternType.LITERAL,
            "*",
            Acl.ANY_USER,
            "*",
            AclOperation.READ,
            Permission.DENY);
    acls.set(TreePSet.from(List.of(Acl.allow("User:alice", AclOperation.READ, group), denial)));

    assertThat(floe.authorize(new Caller("User:alice"), AclOperation.READ, group)).isFalse();
  }

  private void compare(int seed) {
    Random random = new Random(seed);
    // Few operations, so that ACLs meet.
    List<AclOperation> operations =
        List.of(
            pick(random, ASKED),
            pick(random, ASKED),
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS);
    load(Stream.generate(() -> acl(random, operations)).limit(random.nextInt(120)).toList());
    for (int i = 0; i < 100; i++) {
      Caller caller = new Caller(pick(random, USERS), pick(random, HOSTS), "kafka", "");
      AclOperation operation = pick(random, operations);
      // Kafka overlooks wildcard ACLs for a longer name that begins with the wildcard.
      String name = name(random, 0, 5).replaceFirst("^\\*.*", "*");
      Resource resource = new Resource(pick(random, TYPES), name);
      String question = "seed %d: %s %s %s".formatted(seed, caller, operation, resource);
      var pattern =
          new ResourcePattern(
              kafkas(resource.type()), resource.name(), kafkas(PatternType.LITERAL));
      Action action = new Action(kafkas(operation), pattern, 1, false, false);
      boolean expected =
          kafka.authorize(context(caller), List.of(action)).getFirst()
              == AuthorizationResult.ALLOWED;
      assertThat(floe.authorize(caller, operation, resource)).as(question).isEqualTo(expected);
      count("one", caller, expected);

      // Kafka asks this of WRITE only, and its answer ignores implied operations.
      if (i < 30
          && operation != AclOperation.DESCRIBE
          && operation != AclOperation.DESCRIBE_CONFIGS) {
        boolean isAny =
            kafka.authorizeByResourceType(
                    context(caller), kafkas(operation), kafkas(resource.type()))
                == AuthorizationResult.ALLOWED;
        assertThat(floe.authorizeAny(caller, operation, resource.type()))
            .as("any, " + question)
            .isEqualTo(isAny);
        count("any", caller, isAny);
      }
    }
  }

  private void count(String question, Caller caller, boolean answer) {
    if (!caller.principal().equals(ROOT)) {
      seen.merge(question + answer, 1, Integer::sum);
    }
  }

  private void load(List<Acl> all) {
    acls.set(TreePSet.from(all));
    Map<Uuid, StandardAcl> snapshot = new HashMap<>();
    for (Acl acl : acls.get()) {
      snapshot.put(
          new Uuid(1, snapshot.size()),
          new StandardAcl(
              kafkas(acl.resourceType()),
              acl.name(),
              kafkas(acl.patternType()),
              acl.principal(),
              acl.host(),
              kafkas(acl.operation()),
              AclPermissionType.fromCode(acl.permission().code())));
    }
    kafka.loadSnapshot(snapshot);
  }

  private static Acl acl(Random random, List<AclOperation> operations) {
    return new Acl(
        pick(random, TYPES),
        pick(random, List.of(PatternType.values())),
        name(random, 1, 3),
        random.nextInt(3) == 0 ? Acl.ANY_USER : pick(random, USERS),
        random.nextBoolean() ? Acl.WILDCARD : pick(random, HOSTS),
        random.nextInt(5) == 0 ? AclOperation.ALL : pick(random, operations),
        random.nextInt(3) == 0 ? Permission.DENY : Permission.ALLOW);
  }

  /// Of few characters, so that names are often prefixes of each other. None sorts before `*`: with
  /// such names, Kafka's search may never end.
  private static String name(Random random, int lengthMin, int lengthMax) {
    return Stream.generate(() -> pick(random, List.of("a", "a", "a", "b", "b", "*", "-")))
        .limit(random.nextInt(lengthMin, lengthMax + 1))
        .collect(Collectors.joining());
  }

  private static <T> T pick(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private static RequestContext context(Caller caller) {
    return new RequestContext(
        new RequestHeader(ApiKeys.METADATA, (short) 12, "", 0),
        "",
        InetAddress.ofLiteral(caller.host()),
        SecurityUtils.parseKafkaPrincipal(caller.principal()),
        new ListenerName("kafka"),
        SecurityProtocol.SASL_SSL,
        ClientInformation.EMPTY,
        false);
  }

  private static org.apache.kafka.common.acl.AclOperation kafkas(AclOperation operation) {
    return org.apache.kafka.common.acl.AclOperation.fromCode(operation.code());
  }

  private static org.apache.kafka.common.resource.ResourceType kafkas(ResourceType type) {
    return org.apache.kafka.common.resource.ResourceType.fromCode(type.code());
  }

  private static org.apache.kafka.common.resource.PatternType kafkas(PatternType type) {
    return org.apache.kafka.common.resource.PatternType.fromCode(type.code());
  }
}
