package io.floe.actors.admin;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MetadataRefusalsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CLUSTER_PARTITIONS | the cluster has 200000 partitions; 1 more exceed its limit of 200000
          GROUP_CONFIGS      | a group has at most 100 configs
          GROUP_CONFIGS      | 10000 groups have configs of their own already
          USERS              | the cluster has 10000 users, its limit
          ACLS               | the cluster has 50000 ACLs; 1 more exceed its limit of 50000
          QUOTA_ENTITIES     | the cluster has quotas for 10000 entities, its limit
          METADATA_CHANGES   | 5000 metadata commands of this node are in flight: try again later
          """)
  void tellsTheLimitsApartByTheirStoredTexts(Limit limit, String message) {
    LimitRefusals refusals = new LimitRefusals();
    AdminResult refused = new AdminResult.Refused(AdminResult.Reason.LIMIT_REACHED, message);

    assertThat(new MetadataRefusals(refusals).watch(Caller.ANONYMOUS, completedStage(refused)))
        .isCompletedWithValue(refused);

    assertThat(refusals.findings().getFirst().what()).startsWith(limit.title()).contains(message);
  }
}
