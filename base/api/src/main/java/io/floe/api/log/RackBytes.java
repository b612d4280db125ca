package io.floe.api.log;

/// The bytes of a topic's batches that have crossed racks, by their [RackTraffic]. The last three
/// are not among them.
///
/// @param producedWithoutRack by clients that name no rack, so that they may have crossed
/// @param fetchedWithoutRack likewise
/// @param throughStore replicated to other racks through the object store
public record RackBytes(
    long replication,
    long repair,
    long produce,
    long fetch,
    long producedWithoutRack,
    long fetchedWithoutRack,
    long throughStore) {
  public static final RackBytes NONE = new RackBytes(0, 0, 0, 0, 0, 0, 0);

  public long crossed() {
    return replication + repair + produce + fetch;
  }

  public RackBytes plus(RackBytes other) {
    return new RackBytes(
        replication + other.replication,
        repair + other.repair,
        produce + other.produce,
        fetch + other.fetch,
        producedWithoutRack + other.producedWithoutRack,
        fetchedWithoutRack + other.fetchedWithoutRack,
        throughStore + other.throughStore);
  }
}
