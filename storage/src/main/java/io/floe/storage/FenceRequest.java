package io.floe.storage;

/// Asks a store to fence a segment.
///
/// @param spec used when the store does not hold the segment: then it is created empty and fenced
/// @param attempt of the seal, 1 or more
/// @param producerStateAtBase kept with a segment that is created; may be empty when it is not
///   known, then the footer's table has to come from another replica
public record FenceRequest(
    SegmentSpec spec,
    long attempt,
    @SuppressWarnings("ArrayRecordComponent") byte[] producerStateAtBase) {
  public FenceRequest {
    if (attempt < 1) {
      throw new IllegalArgumentException("attempt is " + attempt + ", must be 1 or more");
    }
    producerStateAtBase = producerStateAtBase.clone();
  }
}
