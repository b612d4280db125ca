package io.floe.cli.tiering;

import static io.floe.cli.tiering.TieredNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.api.admin.ObjectVerification;
import io.floe.model.metadata.RecoveryReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that is started with another object store than the one that has its objects.
final class AnotherStoreTest {
  @TempDir Path first;
  @TempDir Path second;

  private TieredNode node(AtomicReference<Path> store) {
    return new TieredNode(
        first,
        1,
        (_, _) ->
            ConfigFactory.parseString(
                "floe.tiering { url = \"file://%s\", points-kept = 1000 }".formatted(store.get())));
  }

  private static void awaitProblem(TieredNode node, String text) {
    eventually(text, () -> String.valueOf(node.status().problem()).contains(text));
  }

  @Test
  void movesThereOnceTheMarkerIsCreatedAndSaysWhatIsMissing(@TempDir Path other) throws Exception {
    AtomicReference<Path> store = new AtomicReference<>(first);
    try (TieredNode node = node(store)) {
      node.start(1);
      node.create("orders", "local.retention.bytes", "-2");
      node.write("orders", 0, 2);
      node.awaitPoint();
      assertThat(node.verify(false).restorePoints()).isPositive();
      String marker = "clusters/" + node.metadata().clusterId();

      store.set(second);
      node.restart();
      assertThat(node.status().problem()).contains(marker, "create the marker");
      assertThat(node.status().isStoreUnread()).isTrue();

      Files.createDirectory(second.resolve("clusters"));
      Files.writeString(second.resolve(marker), "x");
      node.awaitPoint();
      eventually("a complete point", () -> node.metadata().tiering().newest().behind() == 0);

      assertThat(TieredNode.restore(second, other, null, true, false).partitions())
          .flatExtracting(RecoveryReport.Partition::ranges)
          .extracting(RecoveryReport.Range::risk)
          .containsExactly(RecoveryReport.Risk.UNKNOWN);
      ObjectVerification verification = node.verify(true);
      assertThat(verification.damage()).isEmpty();
      assertThat(verification.otherDamage()).first().asString().contains("restore point 1 ");
      assertThat(verification.damaged()).isEqualTo(verification.otherDamage().size());
      awaitProblem(node, "the last sweep failed");
    }
  }

  @Test
  @Tag("full")
  void aRestoredClusterDoesNotAdoptAStoreThatLacksItsRecords() throws Exception {
    try (TieredNode original = new TieredNode(first)) {
      original.start(1);
      original.create("orders");
      original.write("orders", 0, 1);
      original.awaitPoint();
    }
    AtomicReference<Path> store = new AtomicReference<>(second);
    try (TieredNode node = node(store)) {
      TieredNode.restore(first, node.dataDir(1), null, false, false);
      node.start(1);
      awaitProblem(node, "has nothing of the clusters that this one was restored");
      assertThat(second).isEmptyDirectory();

      store.set(first);
      node.restart();
      node.awaitPoint();
    }
  }
}
