package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.SecurityAdmin;
import io.floe.api.admin.SecurityAdmin.AclDeletion;
import io.floe.api.admin.SecurityAdmin.Precondition;
import io.floe.api.admin.SecurityAdmin.UserChange;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.SecurityState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Users, ACLs and quotas on a real node's disk.
@Tag("full")
class StoredSecurityTest {
  private static final String KEY = "a stored key of exactly 32 bytes";
  private static final Caller CALLER = Caller.ANONYMOUS;
  private static final Acl KEPT = Acl.allow("User:a", AclOperation.READ, Resource.topic("kept"));
  private static final Acl GONE = Acl.allow("User:a", AclOperation.READ, Resource.topic("gone"));

  @TempDir Path directory;

  @Test
  void surviveARestartAndARecoveryInFilesThatOnlyTheOwnerReaches() throws Exception {
    Path data = directory.resolve("data");
    Path backup = directory.resolve("backup");
    SecurityState stored;
    try (FloeNode node = start(data)) {
      change(node.log().admin().security());
      stored = node.log().log().metadata().security();
    }
    // As an earlier release left it.
    Files.setPosixFilePermissions(
        data.resolve("metadata"), PosixFilePermissions.fromString("rwxr-xr-x"));
    try (FloeNode node = start(data)) {
      assertThat(node.log().log().metadata().security()).isEqualTo(stored);
      Files.write(backup, get(node.log().admin().backupMetadata(CALLER)).orElseThrow().encode());
    }
    assertPrivate(data.resolve("metadata"));
    assertPrivate(data.resolve("metadata-snapshots"));

    Path fresh = directory.resolve("fresh");
    assertPrivate(recover(fresh, backup).resolve("previous/metadata"));
    assertPrivate(fresh.resolve("metadata"));
    try (Stream<Path> files = Files.walk(data)) {
      List<Path> withKey = files.filter(StoredSecurityTest::holdsKey).toList();
      assertThat(withKey).isNotEmpty().allMatch(file -> file.startsWith(data.resolve("metadata")));
    }
    assertThatThrownBy(() -> start(fresh)).hasMessageContaining("has no security settings");
    try (FloeNode node =
        FloeNode.start(TestNode.settings(fresh, "floe.security.authorization.mode = enforce"))) {
      assertThat(node.log().log().metadata().security()).isEqualTo(stored);
    }
  }

  /// Tools remove every quota that they do not declare.
  @Test
  void requestTimeCanBeRemovedButNotSetBelowLevelSix() throws Exception {
    var entity = new QuotaEntity("a", null, null);
    Set<QuotaKind> time = Set.of(QuotaKind.REQUEST_TIME);
    try (FloeNode node =
        FloeNode.start(TestNode.settings(directory, "floe.metadata.initial-feature-level = 5"))) {
      SecurityAdmin admin = node.log().admin().security();
      assertThat(
              get(
                  admin.alterQuotas(
                      CALLER, entity, Map.of(QuotaKind.FETCH_BYTES, 5.0), time, false)))
          .isEqualTo(AdminResult.DONE);
      assertThat(
              get(
                  admin.alterQuotas(
                      CALLER, entity, Map.of(QuotaKind.REQUEST_TIME, 5.0), Set.of(), false)))
          .asString()
          .contains("needs feature level 6");
    }
  }

  private static void change(SecurityAdmin admin) {
    byte[] key = KEY.getBytes(StandardCharsets.US_ASCII);
    var credential = new ScramCredential(ScramMechanism.SHA_256, 4096, key, key, key);
    var user = new UserChange("a", Precondition.USER_IS_NEW, List.of(credential), Set.of());
    var entity = new QuotaEntity("a", QuotaEntity.DEFAULT, null);
    assertThat(
            List.of(
                get(admin.alterUser(CALLER, user, false)),
                get(admin.createAcls(CALLER, List.of(KEPT, GONE), false)),
                get(
                    admin.alterQuotas(
                        CALLER, entity, Map.of(QuotaKind.FETCH_BYTES, 5.0), Set.of(), false))))
        .containsOnly(AdminResult.DONE);
    for (boolean validateOnly : List.of(true, false)) {
      assertThat(get(admin.deleteAcls(CALLER, AclFilter.of(GONE), validateOnly)))
          .isEqualTo(new AclDeletion(AdminResult.DONE, List.of(GONE)));
    }
    assertThat(get(admin.acls(CALLER, AclFilter.ANY))).containsExactly(KEPT);
  }

  private static FloeNode start(Path data) throws NodeStartException {
    return FloeNode.start(TestNode.settings(data, ""));
  }

  /// Returns the directory in which the recovery keeps what it replaced.
  private static Path recover(Path data, Path backup) throws RecoveryException {
    var request =
        new ClusterRecovery.Request(List.of(data), 1, List.of(), backup, null, "fire", true, false);
    try (ClusterRecovery recovery = ClusterRecovery.prepare(request, _ -> {})) {
      recovery.apply(Map.of());
      return recovery.archives().firstEntry().getValue();
    }
  }

  private static boolean holdsKey(Path file) {
    try {
      return Files.isRegularFile(file)
          && Files.readString(file, StandardCharsets.ISO_8859_1).contains(KEY);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void assertPrivate(Path directory) throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .as("%s", directory)
        .isEqualTo("rwx------");
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
