package io.floe.gateway.kafka;

import static java.util.Objects.requireNonNull;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.apache.kafka.common.quota.ClientQuotaFilterComponent.ofDefaultEntity;
import static org.apache.kafka.common.quota.ClientQuotaFilterComponent.ofEntity;
import static org.apache.kafka.common.quota.ClientQuotaFilterComponent.ofEntityType;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.MATCH;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.GatewayFixture;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.security.Acl;
import io.floe.model.security.Resource;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.SecurityState;
import io.floe.security.SecuredNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ACLs, SCRAM users and quotas through Kafka's admin client.
final class SecurityAdminRequestsTest {
  private static final String PRODUCE = "producer_byte_rate";
  private static final String FETCH = "consumer_byte_rate";
  private static final String CONNECT = "connection_creation_rate";

  private GatewayFixture fixture;
  private Admin admin;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start();
    admin = Admin.create(fixture.client());
  }

  @AfterEach
  void stop() {
    admin.close();
    fixture.close();
  }

  private static void assertFails(
      Class<? extends Exception> kind, String message, @Nullable KafkaFuture<?> future) {
    assertThatThrownBy(requireNonNull(future)::get)
        .cause()
        .isInstanceOf(kind)
        .hasMessageContaining(message);
  }

  private Set<Errors> errorsOf(ApiKeys api, ApiMessage request) throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      client.send(api, api.latestVersion(), request);
      return client.receive().errorCounts().keySet();
    }
  }

  private static AclBinding acl(
      ResourceType type, PatternType pattern, String name, String principal, String host) {
    return new AclBinding(
        new ResourcePattern(type, name, pattern),
        new AccessControlEntry(principal, host, AclOperation.READ, AclPermissionType.ALLOW));
  }

  private static AclBinding onTopic(PatternType pattern, String name) {
    return acl(TOPIC, pattern, name, "User:a", "*");
  }

  private Collection<AclBinding> acls(AclBindingFilter filter) throws Exception {
    return admin.describeAcls(filter).values().get();
  }

  /// Kafka's own `AclBindingFilter.matches` is the oracle.
  @Test
  void describesAndDeletesTheAclsThatKafkasFiltersMatch() throws Exception {
    Random random = new Random(1);
    List<AclBinding> stored = new ArrayList<>();
    for (int round = 0; round < 40; round++) {
      List<AclBinding> more =
          IntStream.range(0, 10).mapToObj(_ -> randomAcl(random)).distinct().toList();
      admin.createAcls(more).all().get();
      stored.removeAll(more);
      stored.addAll(more);
      AclBindingFilter filter = randomFilter(random);
      List<AclBinding> matching = stored.stream().filter(filter::matches).toList();
      assertThat(acls(filter)).as("%s", filter).containsExactlyInAnyOrderElementsOf(matching);
      assertThat(admin.deleteAcls(List.of(filter)).all().get())
          .containsExactlyInAnyOrderElementsOf(matching);
      stored.removeAll(matching);
    }
    assertThat(acls(AclBindingFilter.ANY)).isNotEmpty().containsExactlyInAnyOrderElementsOf(stored);
  }

  private static AclBinding randomAcl(Random random) {
    return new AclBinding(
        new ResourcePattern(
            pick(random, List.of(TOPIC, GROUP)),
            pick(random, List.of("*", "a", "ab", "b")),
            pick(random, List.of(LITERAL, PREFIXED))),
        new AccessControlEntry(
            pick(random, List.of("User:a", "User:*")),
            pick(random, List.of("*", "10.0.0.1")),
            pick(random, List.of(AclOperation.ALL, AclOperation.READ)),
            pick(random, List.of(AclPermissionType.ALLOW, AclPermissionType.DENY))));
  }

  private static AclBindingFilter randomFilter(Random random) {
    AclBinding like = randomAcl(random);
    return new AclBindingFilter(
        new ResourcePatternFilter(
            pick(random, List.of(TOPIC, GROUP, ResourceType.ANY)),
            random.nextInt(4) == 0 ? null : like.pattern().name(),
            pick(random, List.of(LITERAL, PREFIXED, MATCH, PatternType.ANY))),
        new AccessControlEntryFilter(
            random.nextBoolean() ? null : like.entry().principal(),
            random.nextInt(3) > 0 ? null : like.entry().host(),
            random.nextInt(3) > 0 ? AclOperation.ANY : like.entry().operation(),
            random.nextInt(3) > 0 ? AclPermissionType.ANY : like.entry().permissionType()));
  }

  private static <T> T pick(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  @Test
  void createsTheValidAclsOfARequestAndNamesTheProblemOfEachOther() throws Exception {
    Map<AclBinding, String> invalid =
        Map.of(
            onTopic(LITERAL, ""), "the resource name is empty",
            onTopic(LITERAL, "x".repeat(256)), "has 256 bytes; the limit is 255",
            acl(CLUSTER, LITERAL, "mine", "User:a", "*"), "kafka-cluster, not 'mine'",
            acl(TOPIC, LITERAL, "t", "alice", "*"), "User:NAME, not 'alice'",
            acl(TOPIC, LITERAL, "t", "User:a", "example.com"), "IP address or '*'");
    List<AclBinding> all = new ArrayList<>(invalid.keySet());
    all.add(onTopic(PREFIXED, "t"));
    var results = admin.createAcls(all).values();
    invalid.forEach(
        (acl, why) -> assertFails(InvalidRequestException.class, why, results.get(acl)));
    assertThat(acls(AclBindingFilter.ANY)).containsExactly(onTopic(PREFIXED, "t"));
  }

  @Test
  void takesMoreAclsAndFiltersThanOneMetadataCommandHolds() throws Exception {
    List<AclBinding> many =
        IntStream.range(0, 450).mapToObj(i -> onTopic(LITERAL, "t" + i)).toList();
    admin.createAcls(many).all().get();
    assertThat(fixture.log.metadata().security().acls()).hasSize(450);
    assertThat(admin.deleteAcls(many.stream().map(AclBinding::toFilter).toList()).all().get())
        .hasSameElementsAs(many);
    assertThat(fixture.log.metadata().security().acls()).isEmpty();
  }

  @Test
  void findsAnIpv6AddressInAnyNotation() throws Exception {
    AclBinding brief = acl(TOPIC, LITERAL, "t", "User:a", "::1");
    admin.createAcls(List.of(brief)).all().get();
    AclBinding stored = acl(TOPIC, LITERAL, "t", "User:a", "0:0:0:0:0:0:0:1");
    assertThat(acls(brief.toFilter())).containsExactly(stored);
    assertThat(admin.deleteAcls(List.of(brief.toFilter())).all().get()).containsExactly(stored);
    setQuotas(entity("ip", "::1"), new Op(CONNECT, 1000.0)).get();
    assertThat(quotas(true, ofEntity("ip", "0::1")))
        .containsExactly(entity("ip", "0:0:0:0:0:0:0:1"));
  }

  @Test
  void aFilterWithAnUnknownCodeDeletesNothing() throws Exception {
    admin.createAcls(List.of(onTopic(LITERAL, "t"))).all().get();
    var request = AdminRequests.deleteAcls();
    request.filters().getFirst().setOperation((byte) 99);
    assertThat(errorsOf(ApiKeys.DELETE_ACLS, request)).containsExactly(Errors.INVALID_REQUEST);
    assertThat(acls(AclBindingFilter.ANY)).hasSize(1);
  }

  private static UserScramCredentialAlteration set(
      String user, ScramMechanism mechanism, int iterations) {
    return new UserScramCredentialUpsertion(
        user, new ScramCredentialInfo(mechanism, iterations), "secret");
  }

  private Map<String, KafkaFuture<Void>> alterUsers(UserScramCredentialAlteration... changes) {
    return admin.alterUserScramCredentials(List.of(changes)).values();
  }

  @Test
  void storesTheVerifiersThatKafkaWouldAndDeletesAUserWithItsLast() throws Exception {
    requireNonNull(
            alterUsers(set("a", SCRAM_SHA_256, 4096), set("a", SCRAM_SHA_512, 4097)).get("a"))
        .get();
    assertThat(admin.describeUserScramCredentials().description("a").get().credentialInfos())
        .containsExactly(
            new ScramCredentialInfo(SCRAM_SHA_256, 4096),
            new ScramCredentialInfo(SCRAM_SHA_512, 4097));
    ScramCredential stored =
        requireNonNull(fixture.log.metadata().security().users().get("a")).credentials().getFirst();
    var kafka =
        new ScramFormatter(
            org.apache.kafka.common.security.scram.internals.ScramMechanism.SCRAM_SHA_256);
    var expected =
        kafka.generateCredential(
            stored.salt(), kafka.saltedPassword("secret", stored.salt(), 4096), 4096);
    assertThat(stored.storedKey()).isEqualTo(expected.storedKey());
    assertThat(stored.serverKey()).isEqualTo(expected.serverKey());

    requireNonNull(alterUsers(new UserScramCredentialDeletion("a", SCRAM_SHA_256)).get("a")).get();
    assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("a");
    requireNonNull(alterUsers(new UserScramCredentialDeletion("a", SCRAM_SHA_512)).get("a")).get();
    assertFails(
        ResourceNotFoundException.class,
        "does not exist",
        admin.describeUserScramCredentials(List.of("a")).description("a"));
  }

  @Test
  void refusesEachUsersChangeWithKafkasError() throws Exception {
    var results =
        alterUsers(
            set("good", SCRAM_SHA_256, 4096),
            set("few", SCRAM_SHA_256, 100),
            set("twice", SCRAM_SHA_256, 4096),
            new UserScramCredentialDeletion("twice", SCRAM_SHA_256),
            set("partly", SCRAM_SHA_256, 4096),
            new UserScramCredentialDeletion("partly", SCRAM_SHA_512),
            set("a\nb", SCRAM_SHA_256, 4096));
    assertFails(UnacceptableCredentialException.class, "iterations, not 100", results.get("few"));
    assertFails(DuplicateResourceException.class, "changed twice", results.get("twice"));
    assertFails(ResourceNotFoundException.class, "no SCRAM-SHA-512", results.get("partly"));
    assertFails(UnacceptableCredentialException.class, "control character", results.get("a\nb"));
    assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("good");
    assertFails(
        DuplicateResourceException.class,
        "named twice",
        admin.describeUserScramCredentials(List.of("good", "good")).description("good"));

    var request = AdminRequests.setScram("raw");
    request.upsertions().getFirst().setSaltedPassword(new byte[0]);
    assertThat(errorsOf(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, request))
        .containsExactly(Errors.UNACCEPTABLE_CREDENTIAL);
    request.upsertions().getFirst().setMechanism((byte) 9);
    assertThat(errorsOf(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, request))
        .containsExactly(Errors.UNSUPPORTED_SASL_MECHANISM);
  }

  /// Pairs of type and name; a null name is the default entity.
  private static ClientQuotaEntity entity(@Nullable String... parts) {
    Map<String, @Nullable String> names = new HashMap<>();
    for (int i = 0; i < parts.length; i += 2) {
      names.put(requireNonNull(parts[i]), parts[i + 1]);
    }
    return new ClientQuotaEntity(names);
  }

  private KafkaFuture<Void> setQuotas(ClientQuotaEntity entity, Op... operations) {
    return admin
        .alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(operations))))
        .all();
  }

  private KafkaFuture<Map<ClientQuotaEntity, Map<String, Double>>> describe(
      boolean isStrict, ClientQuotaFilterComponent... components) {
    return admin
        .describeClientQuotas(
            isStrict
                ? ClientQuotaFilter.containsOnly(List.of(components))
                : ClientQuotaFilter.contains(List.of(components)))
        .entities();
  }

  private Set<ClientQuotaEntity> quotas(boolean isStrict, ClientQuotaFilterComponent... components)
      throws Exception {
    return describe(isStrict, components).get().keySet();
  }

  @Test
  void setsRemovesAndOnlyValidatesQuotas() throws Exception {
    ClientQuotaEntity user = entity("user", "a");
    setQuotas(user, new Op(PRODUCE, 1024.0), new Op("request_percentage", 12.5)).get();
    assertThat(describe(false).get())
        .isEqualTo(Map.of(user, Map.of(PRODUCE, 1024.0, "request_percentage", 12.5)));
    setQuotas(user, new Op("controller_mutation_rate", 0.5)).get();
    setQuotas(user, new Op(PRODUCE, null), new Op(FETCH, 9.0), new Op("request_percentage", null))
        .get();
    admin
        .alterClientQuotas(
            List.of(new ClientQuotaAlteration(user, List.of(new Op(FETCH, 1.0)))),
            new AlterClientQuotasOptions().validateOnly(true))
        .all()
        .get();
    assertThat(describe(false).get())
        .isEqualTo(Map.of(user, Map.of(FETCH, 9.0, "controller_mutation_rate", 0.5)));
    setQuotas(user, new Op(FETCH, null), new Op("controller_mutation_rate", null)).get();
    assertThat(quotas(false)).isEmpty();
  }

  @Test
  void filtersQuotasAsKafkaDoes() throws Exception {
    ClientQuotaEntity user = entity("user", "a");
    ClientQuotaEntity anyUser = entity("user", null);
    ClientQuotaEntity both = entity("user", "a", "client-id", null);
    ClientQuotaEntity client = entity("client-id", "c");
    ClientQuotaEntity anyAddress = entity("ip", null);
    for (ClientQuotaEntity each : List.of(user, anyUser, both, client)) {
      setQuotas(each, new Op(PRODUCE, 1e9)).get();
    }
    setQuotas(anyAddress, new Op(CONNECT, 1e6)).get();
    assertThat(quotas(false)).containsExactlyInAnyOrder(user, anyUser, both, client, anyAddress);
    assertThat(quotas(true)).isEmpty();
    assertThat(quotas(false, ofEntity("user", "a"))).containsExactlyInAnyOrder(user, both);
    assertThat(quotas(true, ofEntity("user", "a"))).containsExactly(user);
    assertThat(quotas(true, ofEntity("user", ""))).isEmpty();
    assertThat(quotas(true, ofDefaultEntity("user"))).containsExactly(anyUser);
    assertThat(quotas(true, ofEntityType("user"))).containsExactlyInAnyOrder(user, anyUser);
    assertThat(quotas(true, ofEntityType("user"), ofDefaultEntity("client-id")))
        .containsExactly(both);
    assertThat(quotas(false, ofEntityType("ip"))).containsExactly(anyAddress);
    assertFails(
        InvalidRequestException.class,
        "cannot combine",
        describe(false, ofEntityType("ip"), ofEntityType("user")));
    assertFails(
        InvalidRequestException.class,
        "twice",
        describe(false, ofEntityType("user"), ofEntity("user", "a")));
    assertFails(
        UnsupportedVersionException.class, "'topic'", describe(false, ofEntityType("topic")));
  }

  @Test
  void refusesInvalidQuotasAndChangesNothing() throws Exception {
    ClientQuotaEntity user = entity("user", "a");
    Op valid = new Op(PRODUCE, 1.0);
    Map<String, KafkaFuture<Void>> refused =
        Map.of(
            "request_percentage must be a finite number above 0",
                setQuotas(user, valid, new Op("request_percentage", -5.0)),
            "unknown quota 'rate'", setQuotas(user, new Op("rate", 5.0)),
            "is changed twice", setQuotas(user, valid, new Op(PRODUCE, null)),
            "above 0, not 0.0", setQuotas(user, valid, new Op(FETCH, 0.0)),
            "only to IP addresses", setQuotas(user, new Op(CONNECT, 5.0)),
            "name of the user is empty", setQuotas(entity("user", ""), valid),
            "not 'topic'", setQuotas(entity("topic", "t"), valid),
            "needs a user, a client id or", setQuotas(entity(), valid),
            "cannot be combined", setQuotas(entity("user", "a", "ip", "10.0.0.1"), valid));
    refused.forEach((why, result) -> assertFails(InvalidRequestException.class, why, result));
    var twice = AdminRequests.alterQuotas();
    twice.setEntries(List.of(twice.entries().getFirst(), twice.entries().getFirst()));
    assertThat(errorsOf(ApiKeys.ALTER_CLIENT_QUOTAS, twice))
        .containsExactly(Errors.INVALID_REQUEST);
    assertThat(quotas(false)).isEmpty();
  }

  @Test
  void reportsDenialsAsClusterAuthorizationFailed(@TempDir Path directory) throws Exception {
    stop();
    Config enforcing =
        ConfigFactory.parseString(
                "floe.security.authorization { mode = enforce, super-users = [\"User:root\"] }")
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    List<SecuredNode> secured = new ArrayList<>();
    fixture =
        GatewayFixture.startOn(
            log -> {
              secured.add(SecuredNode.start(log, enforcing, directory, UnaryOperator.identity()));
              return secured.getFirst();
            });
    admin = Admin.create(fixture.client());
    try (var _ = secured.getFirst()) {
      for (KafkaFuture<?> denied :
          List.of(
              admin.describeAcls(AclBindingFilter.ANY).values(),
              admin.createAcls(List.of(onTopic(LITERAL, "t"))).all(),
              admin.deleteAcls(List.of(AclBindingFilter.ANY)).all(),
              admin.describeUserScramCredentials().all(),
              admin.alterUserScramCredentials(List.of(set("a", SCRAM_SHA_256, 4096))).all(),
              describe(false),
              setQuotas(entity("user", "a"), new Op(PRODUCE, 1.0)))) {
        assertFails(ClusterAuthorizationException.class, "", denied);
      }
      assertThat(fixture.log.metadata().security()).isEqualTo(SecurityState.EMPTY);

      // The request is allowed now, but the node API denies one of its users.
      Acl alter =
          Acl.allow(Acl.ANY_USER, io.floe.model.security.AclOperation.ALTER, Resource.CLUSTER);
      fixture.log.apply(new MetadataCommand.CreateAcls(List.of(alter)));
      var results = alterUsers(set("root", SCRAM_SHA_256, 4096), set("a", SCRAM_SHA_256, 4096));
      assertFails(ClusterAuthorizationException.class, "superuser", results.get("root"));
      assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("a");
    }
  }

  @Test
  void refusesAFilterThatNoCommandCouldHold() {
    AclBindingFilter filter = onTopic(LITERAL, "x".repeat(30_000)).toFilter();
    assertFails(InvalidRequestException.class, "too long", admin.deleteAcls(List.of(filter)).all());
  }

  @Test
  void saysToFinalizeTheUpgradeBelowLevel3() throws Exception {
    stop();
    fixture = GatewayFixture.startAt(FeatureLevel.TOPIC_SETTINGS);
    admin = Admin.create(fixture.client());
    String advice = "needs feature level 3, but the cluster is at level 2";
    for (KafkaFuture<?> acls :
        List.of(
            admin.describeAcls(AclBindingFilter.ANY).values(),
            admin.createAcls(List.of(onTopic(LITERAL, "t"))).all(),
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all())) {
      assertFails(SecurityDisabledException.class, advice, acls);
    }
    assertFails(
        UnsupportedVersionException.class,
        advice,
        alterUsers(set("a", SCRAM_SHA_256, 4096)).get("a"));
    assertFails(
        InvalidRequestException.class,
        advice,
        setQuotas(entity("user", "a"), new Op(PRODUCE, 1.0)));
    assertThat(admin.describeUserScramCredentials().all().get()).isEmpty();
    assertThat(quotas(false)).isEmpty();
  }
}
