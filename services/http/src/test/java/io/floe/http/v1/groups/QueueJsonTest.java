package io.floe.http.v1.groups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.group.GroupPartition;
import io.floe.api.share.QueueStatus;
import io.floe.model.share.RecordState;
import io.floe.model.share.ShareStatus;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueJsonTest {
  private static String key(byte[] key) {
    var json =
        QueueJson.Blocker.of(new ShareStatus.Blocker(0, RecordState.DELAYED, 1, null, 0, 1), key);
    return json.keyEncoding() + " " + json.keyTruncated() + " " + json.key();
  }

  @Test
  void givesAKeyAsTextIfItIsUtf8UpToWhereItWasCut() {
    byte[] euros = "€".repeat(100).getBytes(UTF_8);

    assertThat(key(Arrays.copyOf(euros, QueueStatus.KEY_BYTES_MAX)))
        .isEqualTo("text true " + "€".repeat(85));
    assertThat(key(Arrays.copyOf(euros, 3))).isEqualTo("text false €");
    assertThat(key(Arrays.copyOf(euros, 2))).isEqualTo("base64 false 4oI=");
    assertThat(key(new byte[0])).isEqualTo("text false ");
    assertThat(key(null)).isEqualTo("null false null");
  }

  @Test
  void tellsAnIdlePartitionFromOneWhoseLeaderDidNotAnswer() {
    GroupPartition partition = new GroupPartition("jobs", 0);

    assertThat(QueueJson.of(Map.of(partition, Optional.empty()), partition).state())
        .isEqualTo("idle");
    assertThat(QueueJson.of(Map.of(), partition).state()).isEqualTo("unknown");
  }

  @Test
  void showsAProblemAlsoWithoutRecordsOrMembers() {
    GroupPartition partition = new GroupPartition("jobs", 0);
    QueueJson queue =
        QueueJson.of(Map.of(partition, Optional.of(QueueStatus.notLoaded("why"))), partition);

    assertThat(queue.state()).isEqualTo("unknown");
    assertThat(queue.available()).isNull();
    assertThat(queue.problem()).isEqualTo("why");
    assertThat(queue.withoutMembers().problem()).isEqualTo("why");
  }
}
