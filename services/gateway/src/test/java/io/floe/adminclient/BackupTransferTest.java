package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.MetadataBackup;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.gateway.GatewayFixture;
import io.floe.model.metadata.MetadataState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A metadata backup, from the tool to the node and back through Kafka's protocol.
final class BackupTransferTest {
  @Test
  void carriesABackupOfManyParts() throws Exception {
    transfer(1);
  }

  /// About the most that a metadata snapshot can have.
  @Test
  @Tag("full")
  void carriesABackupOf70Megabytes() throws Exception {
    assertThat(transfer(950)).isGreaterThan(70_000_000);
  }

  /// Each group has 100 kB of configs that hardly compress. Returns the size of the backup.
  private static int transfer(int groups) throws Exception {
    try (GatewayFixture fixture = GatewayFixture.start();
        ClusterConnection remote =
            ClusterConnection.connect(fixture.bootstrap(), Profile.NONE, Duration.ofMinutes(2))) {
      fixture.log.create("orders", 3, Map.of());
      Random random = new Random(1);
      for (int group = 0; group < groups; group++) {
        List<MetadataCommand.ConfigChange> configs = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
          byte[] value = new byte[750];
          random.nextBytes(value);
          configs.add(
              new MetadataCommand.ConfigChange("c" + i, Base64.getEncoder().encodeToString(value)));
        }
        fixture.log.apply(new MetadataCommand.AlterGroupConfigs("g" + group, configs));
      }

      MetadataBackup backup = remote.cluster().backupMetadata();

      MetadataState state =
          MetadataCopy.decode(backup.index(), backup.term(), Membership.NONE, backup.state())
              .state();
      assertThat(backup.partitions()).isEqualTo(fixture.log.metadata().partitionCount());
      assertThat(state.configuredGroups()).hasSize(groups);
      assertThat(state.groupConfigs("g0")).isEqualTo(fixture.log.metadata().groupConfigs("g0"));
      return backup.state().length;
    }
  }
}
