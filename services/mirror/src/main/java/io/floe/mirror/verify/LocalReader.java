package io.floe.mirror.verify;

import io.floe.api.mirror.MirrorException;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Reads a partition of this cluster from its leader. It hides nothing, so that a marker or an
/// aborted record in the copy shows as a difference.
final class LocalReader implements RecordReader {
  private static final int TRIES = 120;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(250);

  private final LocalCluster cluster;
  private final PartitionId id;
  private Iterator<? extends RecordBatch> batches = Collections.emptyIterator();
  private Iterator<Record> records = Collections.emptyIterator();
  private long fromOffset;
  private long position;
  private long endOffset;
  private boolean isLogAppendTime;

  LocalReader(LocalCluster cluster, PartitionId id) {
    this.cluster = cluster;
    this.id = id;
  }

  @Override
  public void seek(long from, long to) {
    batches = Collections.emptyIterator();
    records = Collections.emptyIterator();
    fromOffset = from;
    position = from;
    endOffset = to;
  }

  @Override
  public @Nullable Entry next() {
    while (true) {
      if (records.hasNext()) {
        Record record = records.next();
        if (record.offset() >= fromOffset) {
          return record.offset() >= endOffset
              ? null
              : new Entry(
                  record.offset(),
                  record.timestamp(),
                  isLogAppendTime,
                  record.key(),
                  record.value(),
                  RecordReader.headers(record.headers()));
        }
      } else if (afterGaps(position) >= endOffset) {
        return null;
      } else if (batches.hasNext()) {
        RecordBatch batch = batches.next();
        batch.ensureValid();
        // A read may begin with a batch that compaction has merged with earlier ones.
        fromOffset = position;
        position = batch.nextOffset();
        isLogAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        records = batch.iterator();
      } else {
        position = afterGaps(position);
        batches = MemoryRecords.readableRecords(read()).batches().iterator();
      }
    }
  }

  private long afterGaps(long offset) {
    PartitionRecord partition = cluster.metadata().partition(id);
    return partition == null ? offset : partition.afterGaps(offset);
  }

  private ByteBuffer read() {
    for (int tries = 0; tries < TRIES; tries++) {
      LocalCluster.Read read = cluster.read(id, position);
      if (read != null && read.batches().hasRemaining()) {
        return read.batches();
      }
      if (read != null && read.logStartOffset() > position) {
        throw new LogStartMoved();
      }
      cluster.sleep(RETRY_PAUSE);
    }
    throw new MirrorException(
        MirrorException.Reason.UNAVAILABLE,
        "offset " + position + " cannot be read here; see 'floe doctor'");
  }
}
