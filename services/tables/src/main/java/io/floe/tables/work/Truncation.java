package io.floe.tables.work;

import io.floe.model.PartitionId;
import io.floe.tables.host.CommittedRecords;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.rows.RowConverter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Decides which stored rows a truncation of the source table removes.
///
/// A row does not store Debezium's time, so the log is asked about the rows that have the
/// truncation's own millisecond.
final class Truncation {
  private final TableVersion table;
  private final Origin event;
  private final RowConverter converter;
  private final CommittedRecords records;
  private final long[] ends;

  /// By partition and offset.
  private final Map<List<Long>, Long> eventMicros = new HashMap<>();

  Truncation(TableVersion table, Origin event) {
    this.table = table;
    this.event = event;
    converter = table.context.converter(table.record, table.base).replaying();
    records = new CommittedRecords(table.context.host());
    ends = table.checkpoint.offsets(0);
  }

  boolean removes(Origin row) {
    if (row.partition() == event.partition() || row.millis() != event.millis()) {
      return event.truncates(row);
    }
    List<Long> place = List.of((long) row.partition(), row.offset());
    if (!eventMicros.containsKey(place) && row.partition() < ends.length) {
      read(row.partition(), row.offset());
    }
    return event.eventMicros() > eventMicros.getOrDefault(place, 0L);
  }

  private void read(int partition, long offset) {
    CommittedRecords.Reached reached =
        records.read(
            new PartitionId(table.record.topic(), partition),
            offset,
            ends[partition],
            record -> {
              eventMicros.put(
                  List.of((long) partition, record.offset()),
                  converter.convert(partition, record).eventMicros());
              return record.timestamp() == event.millis();
            });
    if (reached.obstacle() instanceof TableHost.Unavailable(String reason)) {
      throw TableFailures.unavailable("partition " + partition + " cannot be read: " + reason);
    }
  }
}
