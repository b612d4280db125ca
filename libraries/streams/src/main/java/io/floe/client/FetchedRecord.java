package io.floe.client;

import io.floe.api.share.AcquiredRecords;
import io.floe.model.batch.BatchHeader;
import io.floe.model.share.AcquiredRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// An acquired record before it is decoded.
///
/// @param batch the verified batch that holds it
/// @param position its place among the records of its fetch
record FetchedRecord(long offset, int deliveryCount, ByteBuffer batch, int position) {
  static final String MISSING = "the node has locked a record without sending it";

  /// The records of a fetch, in order.
  ///
  /// Errors: [ConsumerException.Corrupt].
  static List<FetchedRecord> of(TopicPartition name, AcquiredRecords acquired) {
    List<FetchedRecord> records = new ArrayList<>();
    if (acquired.isEmpty()) {
      return records;
    }
    List<PartitionReader.Batch> batches = verified(name, acquired);
    int index = 0;
    for (AcquiredRange range : acquired.ranges()) {
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        while (index < batches.size()
            && BatchHeader.nextOffset(batches.get(index).bytes(), 0) <= offset) {
          index++;
        }
        if (index == batches.size()) {
          throw new ConsumerException.Corrupt(name, offset, MISSING);
        }
        ByteBuffer batch = batches.get(index).bytes();
        records.add(new FetchedRecord(offset, range.deliveryCount(), batch, records.size()));
      }
    }
    return records;
  }

  private static List<PartitionReader.Batch> verified(
      TopicPartition name, AcquiredRecords acquired) {
    long first = acquired.ranges().get(0).firstOffset();
    PartitionReader.Outcome outcome =
        PartitionReader.take(name, first, acquired.batches().slice(), List.of(), first, false);
    if (outcome instanceof PartitionReader.Failed failed) {
      throw failed.failure();
    }
    if (outcome instanceof PartitionReader.Data data) {
      if (data.failure() != null) {
        throw data.failure();
      }
      return data.batches();
    }
    return List.of();
  }

  /// Whether this is the next record of the same batch.
  @SuppressWarnings("ReferenceEquality") // The records of a batch share its buffer.
  boolean follows(FetchedRecord previous) {
    return batch == previous.batch && position == previous.position + 1;
  }
}
