package io.floe.consensus.metadata.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TieringState;
import io.floe.model.security.ScramMechanism;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ClusterUseTest {
  private static final String CLUSTER = ClusterId.of(new UUID(1, 2));

  private final MetadataFixture log = new MetadataFixture();

  @BeforeEach
  void found() {
    log.accept(new MetadataCommand.FoundCluster(CLUSTER, FeatureLevel.TIERING));
    log.accept(new MetadataCommand.RegisterNode(MetadataFixture.node(0, 100, 1)));
  }

  private boolean isUse(MetadataCommand command) {
    MetadataState before = log.state;
    return ClusterUse.isUse(before, log.accept(command));
  }

  private static AlterUser setPassword(AlterUser.Expected expected, int password) {
    var credential = MetadataFixture.credential(ScramMechanism.SHA_256, password);
    return new AlterUser("admin", expected, List.of(credential), Set.of());
  }

  @Test
  void firstUserIsAutomaticButItsNextPasswordIsNot() {
    assertThat(isUse(setPassword(AlterUser.Expected.FIRST_USER, 1))).isFalse();
    assertThat(isUse(setPassword(AlterUser.Expected.EXISTING_USER, 2))).isTrue();
  }

  @Test
  void userThatAClientCreatesIsUse() {
    assertThat(isUse(setPassword(AlterUser.Expected.NEW_USER, 1))).isTrue();
  }

  @Test
  void restorePointsAndSweepsAreAutomaticButRetiringAClusterIsNot() {
    assertThat(isUse(new TieringCommand.BeginPoint(1, 7))).isFalse();
    var point = new TieringState.Point(1, 7, 8, 9, 0);
    assertThat(isUse(new TieringCommand.CommitPoint(point, log.state.version(), 2))).isFalse();
    assertThat(isUse(new TieringCommand.BeginSweep(1, 0))).isFalse();
    assertThat(isUse(new TieringCommand.Retire(ClusterId.successor(CLUSTER, 5)))).isTrue();
  }

  @Test
  void topicIsUse() {
    var topic = MetadataFixture.topicId(1);
    assertThat(isUse(new MetadataCommand.CreateTopic(topic, "t", 1, 1, new TreeMap<>()))).isTrue();
  }
}
