package io.floe.multijvm.cluster;

import io.floe.adminclient.RemoteException;
import io.floe.api.table.TableStatus;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import io.floe.http.v1.admin.TableView;
import io.floe.testsupport.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Watches a table through the admin API.
///
/// Errors: a wait fails with `ConditionTimeoutException` and the last status.
///
/// @param connect opens a client of a node that runs
public record TableProbe(Supplier<ApiClient> connect, String name) {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(250);

  /// The first status that satisfies a condition.
  public TableView await(Predicate<TableView> condition) {
    try (ApiClient api = connect.get()) {
      return Waits.await()
          .atMost(LIMIT)
          .pollInterval(POLL)
          .ignoreExceptionsMatching(
              e -> e instanceof CommandFailure || e instanceof RemoteException)
          .until(() -> api.read(api.get("/v1/tables/" + name), TableView.class), condition);
    }
  }

  /// Waits until the table has reached the last stable offsets of now. It asks for no round.
  public TableStatus.Contents awaitCurrent() {
    List<TableStatus.Partition> ends = await(TableProbe::hasAllEnds).partitions();
    return Objects.requireNonNull(
        await(table -> table.contents() != null && leastLead(table, ends) >= 0).contents());
  }

  /// Waits until the table has passed the last stable offsets of now, in every partition.
  public void awaitProgress() {
    List<TableStatus.Partition> ends = await(TableProbe::hasAllEnds).partitions();
    await(table -> leastLead(table, ends) > 0);
  }

  private static boolean hasAllEnds(TableView table) {
    return !table.partitions().isEmpty()
        && table.partitions().stream().allMatch(each -> each.endOffset() >= 0);
  }

  private static long leastLead(TableView table, List<TableStatus.Partition> ends) {
    return ends.stream()
        .mapToLong(end -> table.partitions().get(end.partition()).offset() - end.endOffset())
        .min()
        .orElseThrow();
  }
}
