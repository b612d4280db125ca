package io.floe.tables.health;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableStatus.State;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/// The metrics of this node's tables. A value that is unknown has no series.
record TableMetrics(Supplier<List<TableStatus>> local) implements MetricSource {
  @Override
  public void collect(MetricSink sink) {
    for (TableStatus table : local.get()) {
      String name = table.name();
      sink.value(Metric.TABLE_STATE, 1, name, table.state().name().toLowerCase(Locale.ROOT));
      if (table.state() != State.OFF && table.state() != State.DROPPING) {
        sink.value(Metric.TABLE_LAG_SECONDS, table.lagMillis() / 1e3, name);
        if (!table.partitions().isEmpty()
            && table.partitions().stream().allMatch(each -> each.endOffset() >= 0)) {
          sink.value(Metric.TABLE_LAG_RECORDS, (double) table.lag(), name);
        }
      }
      TableStatus.Contents contents = table.contents();
      if (contents != null) {
        sink.value(Metric.TABLE_ROWS, (double) contents.rows(), name);
        sink.value(Metric.TABLE_ERROR_ROWS, (double) contents.errorRows(), name);
        sink.value(Metric.TABLE_INEXACT_ROWS, (double) contents.inexactRows(), name);
        sink.value(Metric.TABLE_WARNINGS, contents.warnings().size(), name);
        sink.value(Metric.TABLE_FILES, (double) contents.files(), name);
        sink.value(Metric.TABLE_SIZE_BYTES, (double) contents.sizeBytes(), name);
      }
    }
  }
}
