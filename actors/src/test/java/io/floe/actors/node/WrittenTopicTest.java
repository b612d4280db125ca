package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.metadata.SegmentRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A topic with `floe.durability=written` on three nodes.
class WrittenTopicTest {
  @TempDir Path dir;

  /// Whether a store holds records that it acked before they were synced.
  private static boolean isSyncingLater(ThreeNodes cluster, int id) {
    return Files.exists(cluster.dataDir(id).resolve("store").resolve("boot"));
  }

  @Test
  void everyCopySyncsLaterAndOneThatCameBackIsDoubtedNoLongerThanNeeded() throws Exception {
    try (ThreeNodes cluster = ThreeNodes.start(dir, "")) {
      PartitionId synced = cluster.create("synced", 3, Map.of());
      cluster.append(synced, 1, 0, "a");
      for (int id = 1; id <= 3; id++) {
        assertThat(isSyncingLater(cluster, id)).as("node " + id).isFalse();
      }
      PartitionId written =
          cluster.createReplicated("written", 3, Map.of("floe.durability", "written"));
      assertThat(cluster.append(written, 2, 0, "a")).isZero();
      ThreeNodes.eventually(
          () ->
              (isSyncingLater(cluster, 1)
                      && isSyncingLater(cluster, 2)
                      && isSyncingLater(cluster, 3))
                  ? true
                  : null);

      SegmentRecord first = cluster.last(written);
      int follower = 1 + (first.writer().node().value() % 3);
      cluster.stop(follower);
      assertThat(isSyncingLater(cluster, follower)).as("after a stop in good order").isFalse();
      assertThat(cluster.append(written, 2, 1, "b")).isEqualTo(1);
      cluster.restart(follower, "");
      // Its writer seals what the returned copy may have lost something of.
      SegmentRecord sealed = cluster.firstSealed(written, 3);
      assertThat(sealed.id()).isEqualTo(first.id());
      assertThat(cluster.last(written).writer()).isEqualTo(first.writer());
      assertThat(cluster.append(written, 2, 2, "c")).isEqualTo(2);
    }
  }
}
