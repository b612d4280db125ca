package io.floe.multijvm.cluster;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.RemoteException;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What operators do with the `floe` command, in this process.
public final class Tool {
  private static final Duration PAUSE = Duration.ofMillis(200);

  private Tool() {}

  /// Does something at a node, again and again until it succeeds.
  ///
  /// @throws IOException with what went wrong last
  public static <T extends @Nullable Object> T retry(
      TestCluster cluster, int via, Duration limit, Function<ClusterConnection, T> task)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (true) {
      try (ClusterConnection log = cluster.connect(via)) {
        return task.apply(log);
      } catch (RemoteException e) {
        if (System.nanoTime() > end) {
          throw new IOException("node " + via + ": " + e.getMessage(), e);
        }
      }
      Thread.sleep(PAUSE);
    }
  }

  /// Has a node verify all its sealed copies.
  public static VerificationReport verify(TestCluster cluster, int node, Duration limit)
      throws IOException, InterruptedException {
    String token = UUID.randomUUID().toString();
    long end = System.nanoTime() + limit.toNanos();
    retry(
        cluster,
        node,
        limit,
        log -> {
          log.segments().verify(node, token, null);
          return true;
        });
    while (true) {
      VerificationReport now =
          retry(cluster, node, limit, log -> log.segments().verification(node, token));
      if (now != null && now.isDone()) {
        return now;
      }
      if (now == null || System.nanoTime() > end) {
        throw new IOException("node " + node + " does not verify: " + now);
      }
      Thread.sleep(PAUSE);
    }
  }

  /// Verifies until all copies of a node are what was sealed.
  ///
  /// @return those that were not at first
  public static List<ReplicaCheck> verifyUntilSound(TestCluster cluster, int node, Duration limit)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    List<ReplicaCheck> found = new ArrayList<>();
    while (true) {
      VerificationReport now = verify(cluster, node, limit);
      for (ReplicaCheck bad : now.found()) {
        if (found.stream().noneMatch(known -> known.segment().equals(bad.segment()))) {
          found.add(bad);
        }
      }
      if (now.foundCount() == 0) {
        return found;
      }
      if (System.nanoTime() > end) {
        throw new IOException("node " + node + " stays damaged: " + now.found());
      }
      Thread.sleep(PAUSE);
    }
  }
}
