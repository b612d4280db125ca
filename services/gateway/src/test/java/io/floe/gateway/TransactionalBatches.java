package io.floe.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.api.log.AppendResult;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.transaction.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Writes transactions to a [MemoryPartition], one at a time and each with a producer of its own.
public final class TransactionalBatches {
  private final MemoryPartition partition;
  private final List<AbortedTransaction> aborts = new ArrayList<>();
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
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    partition.appendTransactional(
        batch,
        BatchInfo.of(batch, 0),
        new TransactionalWrite("tx", true),
        1,
        () -> {},
        result::complete);
    result.join();
  }

  public void end(boolean isCommit) {
    if (!isCommit) {
      aborts.add(
          new AbortedTransaction(
              producerId, partition.lastStableOffset(), partition.logEndOffset()));
    }
    ByteBuffer marker = MarkerBatch.build(producerId++, (short) 0, isCommit, 0, 1);
    sequence = 0;
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    // Without a producer, because the partition would check a sequence.
    partition.append(
        marker, new BatchInfo(marker.remaining(), 1, 1, -1, (short) -1, -1), result::complete);
    result.join();
    partition.endTransaction(aborts.toArray(AbortedTransaction[]::new));
  }
}
