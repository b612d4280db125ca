package io.floe.adminclient;

/// What a [LoadGenerator] sends. Every request has `acks=all`.
///
/// @param recordBytes of each value; records have no key
/// @param partitionsPerRequest a request has one batch for each of so many partitions, or for all
///   that its node leads if those are fewer
/// @param connections to each leader
/// @param inFlight unanswered requests on each connection
/// @param recordsPerSecond 0 sends a request whenever one is answered
public record ProduceLoad(
    int recordBytes,
    int batchRecords,
    int partitionsPerRequest,
    int connections,
    int inFlight,
    long recordsPerSecond,
    ProduceOptions.Compression compression,
    boolean isIdempotent) {
  /// A leader remembers this many batches of an idempotent producer.
  public static final int IDEMPOTENT_IN_FLIGHT_MAX = 5;

  /// An upper bound of what a record adds to its value.
  private static final int RECORD_OVERHEAD_BYTES = 20;

  private static final int BATCH_OVERHEAD_BYTES = 70;

  /// Uncompressed batches without a producer id, as fast as they are acknowledged.
  public ProduceLoad(
      int recordBytes, int batchRecords, int partitionsPerRequest, int connections, int inFlight) {
    this(
        recordBytes,
        batchRecords,
        partitionsPerRequest,
        connections,
        inFlight,
        0,
        ProduceOptions.Compression.NONE,
        false);
  }

  public ProduceLoad atRate(long rate) {
    return new ProduceLoad(
        recordBytes,
        batchRecords,
        partitionsPerRequest,
        connections,
        inFlight,
        rate,
        compression,
        isIdempotent);
  }

  public ProduceLoad withBatches(ProduceOptions.Compression codec, boolean hasProducerId) {
    return new ProduceLoad(
        recordBytes,
        batchRecords,
        partitionsPerRequest,
        connections,
        inFlight,
        recordsPerSecond,
        codec,
        hasProducerId);
  }

  /// An upper bound of a request's size before compression. Each connection holds one request.
  public double requestBytes() {
    double batch = ((double) recordBytes + RECORD_OVERHEAD_BYTES) * batchRecords;
    return (batch + BATCH_OVERHEAD_BYTES) * partitionsPerRequest;
  }
}
