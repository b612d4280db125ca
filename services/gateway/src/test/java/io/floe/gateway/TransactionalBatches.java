package io.floe.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.testsupport.log.MemoryPartition;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Writes transactions to a [MemoryPartition], one at a time and each with a producer of its own.
public final class TransactionalBatches {
  private final MemoryPartition partition;
  private long producerId = 1L << 52;
  private int sequence;

  public TransactionalBatches(MemoryPartition partition) {
    this.partition = partition;
  }

  /// Appends a batch of one record to the open transaction, or opens one with it.
  public void append(long timestamp, String value) {
    SimpleRecord record = new SimpleRecord(timestamp, value.getBytes(UTF_8));
    ByteBuffer batch =
        MemoryRecords.withTransactionalRecords(
                Compression.NONE, producerId, (short) 0, sequence++, record)
            .buffer();
    partition.load(batch);
  }

  public void end(boolean isCommit) {
    partition.endTransaction(producerId++, isCommit);
    sequence = 0;
  }
}
