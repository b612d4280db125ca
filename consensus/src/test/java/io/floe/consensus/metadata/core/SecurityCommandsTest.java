package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataCommand.AlterUser.Expected.EXISTING_USER;
import static io.floe.consensus.metadata.core.MetadataCommand.AlterUser.Expected.FIRST_USER;
import static io.floe.consensus.metadata.core.MetadataCommand.AlterUser.Expected.NEW_USER;
import static io.floe.consensus.metadata.core.MetadataCommand.AlterUser.Expected.REMOVED_CREDENTIALS;
import static io.floe.consensus.metadata.core.MetadataFixture.credential;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_CONFIG;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_NAME;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_USER;
import static io.floe.consensus.metadata.core.Refusal.Reason.USER_EXISTS;
import static io.floe.model.security.ScramMechanism.SHA_256;
import static io.floe.model.security.ScramMechanism.SHA_512;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.metadata.core.MetadataCommand.AlterQuotas;
import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.consensus.metadata.core.MetadataCommand.CreateAcls;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteAcls;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.raft.core.RaftSettings;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.SecurityState;
import io.floe.model.security.UserRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Users, ACLs and quotas in the metadata state machine.
class SecurityCommandsTest {
  private static final QuotaEntity USER = new QuotaEntity("a", null, null);
  private static final String LONGEST = "x".repeat(MetadataLimits.SECURITY_NAME_BYTES_MAX);

  private final MetadataFixture cluster = at(FeatureLevel.SECURITY);

  private static MetadataFixture at(FeatureLevel level) {
    MetadataFixture fixture = MetadataFixture.ofNodes(1);
    fixture.accept(RaiseFeatureLevel.supportedByAll(fixture.state, level));
    return fixture;
  }

  private static AlterUser set(String name, AlterUser.Expected expected, ScramCredential... set) {
    return new AlterUser(name, expected, List.of(set), Set.of());
  }

  private static AlterUser create(String name) {
    return set(name, NEW_USER, credential(SHA_256, 1));
  }

  private static AlterUser delete(String name) {
    return new AlterUser(name, EXISTING_USER, List.of(), Set.of(SHA_256, SHA_512));
  }

  private static Acl acl(String topic, String principal, String host) {
    return new Acl(
        ResourceType.TOPIC,
        PatternType.LITERAL,
        topic,
        principal,
        host,
        AclOperation.READ,
        Permission.ALLOW);
  }

  private static Acl read(String topic) {
    return acl(topic, "User:a", "*");
  }

  private static CreateAcls add(Acl... acls) {
    return new CreateAcls(List.of(acls));
  }

  private static AlterQuotas quota(QuotaEntity entity, QuotaKind kind, double value) {
    return new AlterQuotas(entity, new TreeMap<>(Map.of(kind, value)), Set.of());
  }

  private UserRecord user(String name) {
    return requireNonNull(cluster.state.security().users().get(name));
  }

  private void assertRefused(MetadataCommand command, Refusal.Reason reason, String message) {
    Refusal refusal = cluster.refuse(command);
    assertThat(refusal.reason()).as(refusal.message()).isEqualTo(reason);
    assertThat(refusal.message()).contains(message).hasSizeLessThan(400).doesNotContain("\n");
  }

  @Test
  void needsFeatureLevel3() {
    MetadataFixture old = at(FeatureLevel.TOPIC_SETTINGS);
    for (MetadataCommand command :
        List.of(
            create("a"),
            add(read("t")),
            new DeleteAcls(AclFilter.ANY),
            quota(USER, QuotaKind.FETCH_BYTES, 1))) {
      assertThat(old.refuse(command))
          .isEqualTo(MetadataMachine.levelProblem(old.state, command))
          .extracting(Refusal::message)
          .asString()
          .contains("needs feature level 3");
    }
  }

  @Test
  void requestTimeNeedsFeatureLevel6() {
    AlterQuotas set = quota(USER, QuotaKind.REQUEST_TIME, 12.5);
    AlterQuotas removal = new AlterQuotas(USER, new TreeMap<>(), Set.of(QuotaKind.REQUEST_TIME));
    for (AlterQuotas command : List.of(set, removal)) {
      assertThat(at(FeatureLevel.COMPACTION).refuse(command).message())
          .contains("needs feature level 6");
    }
    MetadataFixture current = at(FeatureLevel.CLUSTER_SETTINGS);
    current.accept(set);
    assertThat(restored(chunks(current.state)).security().quotas())
        .isEqualTo(Map.of(USER, Map.of(QuotaKind.REQUEST_TIME, 12.5)));
  }

  @Test
  void addsAFirstUserOnlyOnceEvenAfterItsDeletionAndASnapshot() {
    AlterUser first = set("admin", FIRST_USER, credential(SHA_256, 1));
    cluster.accept(first);
    assertThat(user("admin").createdVersion()).isEqualTo(UserRecord.FIRST_USER_VERSION);
    assertRefused(set("admin", FIRST_USER, credential(SHA_256, 2)), USER_EXISTS, "has had a user");
    cluster.accept(delete("admin"));
    cluster.state = restored(chunks(cluster.state));
    assertRefused(first, USER_EXISTS, "has had a user");
  }

  @Test
  void aUserKeepsItsIdentityUntilItsLastCredentialIsRemoved() {
    cluster.accept(create("a"));
    long created = user("a").createdVersion();
    assertThat(created).isEqualTo(cluster.state.version());
    assertThat(cluster.accept(set("a", EXISTING_USER, credential(SHA_256, 1)))).isEmpty();
    cluster.accept(
        new AlterUser("a", REMOVED_CREDENTIALS, List.of(credential(SHA_512, 2)), Set.of(SHA_256)));
    assertThat(user("a")).isEqualTo(new UserRecord("a", created, List.of(credential(SHA_512, 2))));
    assertRefused(create("a"), USER_EXISTS, "user 'a' exists already");
    assertRefused(
        new AlterUser("a", REMOVED_CREDENTIALS, List.of(), Set.of(SHA_256, SHA_512)),
        UNKNOWN_USER,
        "has no SCRAM-SHA-256 credential");
    cluster.accept(delete("a"));
    assertRefused(delete("a"), UNKNOWN_USER, "user 'a' does not exist");
    cluster.accept(create("a"));
    assertThat(user("a").createdVersion()).isGreaterThan(created);
  }

  @Test
  void refusesInvalidUsers() {
    assertRefused(create(""), INVALID_NAME, "is empty");
    assertRefused(create("ä".repeat(128)), INVALID_NAME, "has 256 bytes; the limit is 255");
    assertRefused(create("*"), INVALID_NAME, "every user");
    assertRefused(create("ANONYMOUS"), INVALID_NAME, "reserved");
    assertRefused(create("a\nb"), INVALID_NAME, "control character");
    assertRefused(create("a\ud800"), INVALID_NAME, "not valid Unicode");
    assertRefused(set("a", NEW_USER), INVALID_CONFIG, "needs a credential");
    assertRefused(
        set("a", NEW_USER, credential(SHA_256, 1), credential(SHA_256, 2)),
        INVALID_CONFIG,
        "twice");
    byte[] key = new byte[32];
    Map.of(
            "iterations, not 4095", new ScramCredential(SHA_256, 4095, key, key, key),
            "iterations, not 16385", new ScramCredential(SHA_256, 16_385, key, key, key),
            "bytes, not 0", new ScramCredential(SHA_256, 4096, new byte[0], key, key),
            "bytes, not 129", new ScramCredential(SHA_256, 4096, new byte[129], key, key),
            "32 bytes each", new ScramCredential(SHA_256, 4096, key, key, new byte[31]),
            "64 bytes each", new ScramCredential(SHA_512, 4096, key, key, new byte[64]))
        .forEach((why, invalid) -> assertRefused(set("a", NEW_USER, invalid), INVALID_CONFIG, why));
    cluster.accept(create(LONGEST));
    cluster.accept(create("CN=a b,O=ü"));
  }

  @Test
  void refusesAllAclsOfACommandIfOneIsInvalid() {
    Map.of(
            "name is empty", read(""),
            "has 256 bytes", read(LONGEST + "x"),
            "User:NAME, not 'user:a'", acl("t", "user:a", "*"),
            "principal's name is empty", acl("t", "User:", "*"),
            "not 'localhost'", acl("t", "User:a", "localhost"),
            "not '10.0.0.01'", acl("t", "User:a", "10.0.0.01"),
            "not '10.0.0.0/8'", acl("t", "User:a", "10.0.0.0/8"),
            "not a text of 3 characters", acl("t", "User:a", "a\nb"),
            "kafka-cluster, not 'c'",
                Acl.allow("User:a", AclOperation.ALL, new Resource(ResourceType.CLUSTER, "c")))
        .forEach((why, invalid) -> assertRefused(add(read("t"), invalid), INVALID_CONFIG, why));
  }

  @Test
  void deletesWhatMatchesWhenTheCommandIsApplied() {
    var late = new DeleteAcls(new AclFilter(null, null, null, false, "User:a", null, null, null));
    Acl other = acl("t", "User:b", "10.0.0.1");
    cluster.accept(add(read("u"), read("t"), read("t"), other));
    assertThat(cluster.accept(add(read("t")))).isEmpty();
    assertThat(cluster.accept(late))
        .containsExactly(new MetadataEvent.AclsDeleted(List.of(read("t"), read("u"))));
    assertThat(cluster.accept(late)).isEmpty();
    assertThat(cluster.state.security().acls()).containsExactly(other);
  }

  @Test
  void refusesInvalidQuotas() {
    QuotaKind bytes = QuotaKind.PRODUCE_BYTES;
    QuotaKind connections = QuotaKind.CONNECTIONS;
    QuotaEntity address = new QuotaEntity(null, null, "10.0.0.1");
    for (double value : new double[] {0, -1, Double.NaN, Double.POSITIVE_INFINITY}) {
      assertRefused(quota(USER, QuotaKind.PARTITION_MUTATIONS, value), INVALID_CONFIG, "above 0");
    }
    Map.of(
            "whole number", quota(USER, bytes, 1.5),
            "at most 9223372036854775807", quota(USER, bytes, 1e19),
            "at most 2147483647", quota(address, connections, 3e9),
            "only to IP addresses", quota(USER, connections, 1),
            "only to users and client ids", quota(address, bytes, 1),
            "'host' is not an IP", quota(new QuotaEntity(null, null, "host"), connections, 1),
            "cannot be combined", quota(new QuotaEntity(null, "c", ""), connections, 1),
            "client id has 256", quota(new QuotaEntity("", LONGEST + "x", null), bytes, 1),
            "needs a user", quota(new QuotaEntity(null, null, null), bytes, 1),
            "both set and removed",
                new AlterQuotas(USER, new TreeMap<>(Map.of(bytes, 1.0)), Set.of(bytes)))
        .forEach((why, invalid) -> assertRefused(invalid, INVALID_CONFIG, why));
  }

  @Test
  void keepsTheIdentityOfWhatDoesNotChange() {
    cluster.accept(create("a"));
    cluster.accept(add(read("t")));
    SecurityState before = cluster.state.security();
    cluster.accept(quota(USER, QuotaKind.FETCH_BYTES, 1));
    assertThat(cluster.accept(quota(USER, QuotaKind.FETCH_BYTES, 1))).isEmpty();
    cluster.accept(new AlterQuotas(USER, new TreeMap<>(), Set.of(QuotaKind.FETCH_BYTES)));
    assertThat(cluster.state.security().quotas()).isEmpty();
    assertThat(cluster.state.security().users()).isSameAs(before.users());
    assertThat(cluster.state.security().acls()).isSameAs(before.acls());
  }

  @Test
  @Tag("full")
  void aFullClusterRefusesAdditionsButNotChanges() {
    int batch = MetadataLimits.ACLS_PER_CHANGE_MAX;
    assertRefused(numberedAcls(0, batch + 1), LIMIT_REACHED, "at most 200 ACLs, not 201");
    IntStream.range(0, MetadataLimits.ACLS_MAX / batch)
        .forEach(i -> apply(numberedAcls(i * batch, batch)));
    IntStream.range(0, MetadataLimits.USERS_MAX).forEach(i -> apply(create("u" + i)));
    IntStream.range(0, MetadataLimits.QUOTA_ENTITIES_MAX)
        .forEach(i -> apply(quota(new QuotaEntity("u" + i, null, null), QuotaKind.FETCH_BYTES, 1)));

    assertRefused(add(read("t")), LIMIT_REACHED, "limit of 50000");
    assertRefused(create("a"), LIMIT_REACHED, "10000 users");
    assertRefused(quota(USER, QuotaKind.FETCH_BYTES, 1), LIMIT_REACHED, "10000 entities");
    cluster.accept(add(read("t0")));
    cluster.accept(set("u0", EXISTING_USER, credential(SHA_512, 1)));
    cluster.accept(quota(new QuotaEntity("u0", null, null), QuotaKind.PRODUCE_BYTES, 1));

    List<byte[]> chunks = chunks(cluster.state);
    assertThat(restored(chunks).security().equals(cluster.state.security())).isTrue();
    chunks.remove(chunks.size() / 2);
    assertThatThrownBy(() -> restored(chunks))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining("a chunk is missing");
  }

  private static CreateAcls numberedAcls(int first, int count) {
    return new CreateAcls(
        IntStream.range(first, first + count).mapToObj(i -> read("t" + i)).toList());
  }

  /// Without the fixture's checks, which are slow.
  private void apply(MetadataCommand command) {
    var accepted = (Decision.Accepted) MetadataMachine.decide(cluster.state, command);
    cluster.state = MetadataMachine.apply(cluster.state, accepted.events().getFirst());
  }

  @Test
  void theLargestValuesFitAnEntryAndASnapshot() {
    Acl acl = acl(LONGEST, "User:" + LONGEST, "ffff:".repeat(7) + "ffff");
    var acls = new CreateAcls(Collections.nCopies(MetadataLimits.ACLS_PER_CHANGE_MAX, acl));
    assertThat(CommandCodec.encode(acls).length)
        .isLessThan(RaftSettings.DEFAULT.commandBytesMax() - 1024);

    byte[] salt = new byte[MetadataLimits.SALT_BYTES_MAX];
    long user =
        growth(
            set(
                LONGEST,
                NEW_USER,
                new ScramCredential(SHA_256, 4096, salt, new byte[32], new byte[32]),
                new ScramCredential(SHA_512, 4096, salt, new byte[64], new byte[64])));
    Map<QuotaKind, Double> all =
        Map.of(
            QuotaKind.PRODUCE_BYTES, 1.0,
            QuotaKind.FETCH_BYTES, 1.0,
            QuotaKind.PARTITION_MUTATIONS, 1.0);
    long quotas =
        growth(
            new AlterQuotas(new QuotaEntity(LONGEST, LONGEST, null), new TreeMap<>(all), Set.of()));
    assertThat(
            user * MetadataLimits.USERS_MAX
                + growth(acls) * MetadataLimits.ACLS_MAX
                + quotas * MetadataLimits.QUOTA_ENTITIES_MAX)
        .isLessThan(42_000_000);
  }

  private long growth(MetadataCommand command) {
    long before = chunks(cluster.state).getFirst().length;
    cluster.accept(command);
    return chunks(cluster.state).getFirst().length - before;
  }

  @Test
  void printsNoVerifier() {
    AlterUser command = set("a", NEW_USER, credential(SHA_256, 77));
    String printed = command + " " + cluster.accept(command) + " " + cluster.state.security();
    assertThat(printed).contains("SCRAM-SHA-256").doesNotContain("77", "4d", "MM", "TU1N", "[B@");
  }

  @Test
  void keepsTheBytesOfVersion8() {
    String credential = "01 00001000 00000001 07" + (" 00000020 " + "07".repeat(32)).repeat(2);
    String acl = "02 03 000174 0006557365723a61 00012a 03 03";
    String quotas = "01 000161 01 0000 00 00000001 02 3ff0000000000000";
    assertStored(
        new AlterUser("a", REMOVED_CREDENTIALS, List.of(credential(SHA_256, 7)), Set.of()),
        "081a 000161 01 00000001" + credential + "00000000");
    assertStored(add(read("t")), "081b 00000001" + acl);
    assertStored(
        new DeleteAcls(
            new AclFilter(ResourceType.GROUP, null, "g", true, null, "*", null, Permission.DENY)),
        "081c 03 00 01000167 01 00 0100012a 00 02");
    assertStored(
        new AlterQuotas(
            new QuotaEntity("a", QuotaEntity.DEFAULT, null),
            new TreeMap<>(Map.of(QuotaKind.FETCH_BYTES, 1.0)),
            Set.of(QuotaKind.PARTITION_MUTATIONS, QuotaKind.PRODUCE_BYTES)),
        "081d" + quotas + "00000002 01 03");
    assertThat(HexFormat.of().formatHex(chunks(cluster.state).getFirst()))
        .startsWith("0801")
        .endsWith(
            ("0c 000161 0000000000000004 00000001" + credential + "0d" + acl + "0e" + quotas)
                    .replace(" ", "")
                + ("06" + "00000000".repeat(3) + "01" + "00000001".repeat(3)));
    assertStored(delete("a"), "081a 000161 03 00000000 00000002 01 02");
  }

  private void assertStored(MetadataCommand command, String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
    assertThat(CommandCodec.encode(command)).isEqualTo(bytes);
    assertThat(CommandCodec.decode(bytes)).isEqualTo(command);
    cluster.accept(command);
  }

  private static List<byte[]> chunks(MetadataState state) {
    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(state, chunks::add);
    return chunks;
  }

  private static MetadataState restored(List<byte[]> chunks) {
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    chunks.forEach(assembler::add);
    return assembler.done();
  }
}
