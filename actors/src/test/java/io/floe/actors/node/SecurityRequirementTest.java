package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityRequirementTest {
  @ParameterizedTest
  @CsvSource({
    "floe.security.enabled = false, false",
    "floe.security.authorization.mode = log, false",
    "floe.native.security.authentication = none, false",
    "floe.security.enabled = true, true",
    "floe.security.authorization.mode = enforce, true",
    "floe.gateway.listeners.a.security.authentication = certificate, true",
  })
  void aLoginOrEnforcedAclsSecureANode(String setting, boolean isSecured) {
    assertThat(SecurityRequirement.isSecured(NodeConfig.of(ConfigFactory.parseString(setting))))
        .isEqualTo(isSecured);
  }

  private static RestorePoint point(RestorePoint.@Nullable Extension extension) {
    return new RestorePoint(
        "c", 1, 0, 0, List.of(), List.of(), new TreeMap<>(), 0, 0, new byte[0], extension);
  }

  @Test
  void usersAndAclsDecideOnlyWhereNothingIsRecorded() {
    MetadataState.Draft draft = MetadataState.EMPTY.draft();
    draft.security =
        draft.security.withAcls(
            draft
                .security
                .acls()
                .plus(Acl.allow("User:a", AclOperation.READ, Resource.topic("t"))));
    MetadataState withAcl = draft.done();
    RestorePoint open = point(new RestorePoint.Extension(new TreeMap<>(), false));
    RestorePoint secured = point(new RestorePoint.Extension(new TreeMap<>(), true));

    assertThat(SecurityRequirement.cause(withAcl, null)).isNotNull();
    assertThat(SecurityRequirement.cause(withAcl, point(null))).isNotNull();
    assertThat(SecurityRequirement.cause(MetadataState.EMPTY, point(null))).isNull();
    assertThat(SecurityRequirement.cause(withAcl, open)).isNull();
    assertThat(SecurityRequirement.cause(MetadataState.EMPTY, secured)).isNotNull();
  }
}
