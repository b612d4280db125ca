package io.floe.tables.health;

import io.floe.actors.log.LogService;
import io.floe.api.jobs.Pace;
import io.floe.api.table.TableStatus;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Adds the metrics and findings of tables to a node. Only a table's worker reports them.
public final class TableHealth {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private TableHealth() {}

  /// Call it once on every node, because a worker asks the others for their free space.
  ///
  /// @param local the tables whose worker is this node; it must not block
  public static void register(LogService node, Supplier<List<TableStatus>> local) {
    FreeSpace space = FreeSpace.serve(node);
    var findings = new TableFindings(local, node.log()::metadata, space::of, System::nanoTime);
    node.metrics().register(new TableMetrics(local));
    node.findings().register(findings);
    node.jobs().repeat("table-health", Pace.every(INTERVAL).delayed(), findings::observe);
  }
}
