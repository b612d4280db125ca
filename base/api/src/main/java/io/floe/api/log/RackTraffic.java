package io.floe.api.log;

/// Why bytes of a topic travel, for counting those that cross racks.
public enum RackTraffic {
  /// From a leader to its followers in other racks. What takes the object store does not cross.
  REPLICATION,

  /// Stored batches that another node asks for: to repair or complete its replica, or for a reader.
  REPAIR,

  /// From Kafka producers that name their rack, to the leader.
  PRODUCE,

  /// To Kafka consumers that name their rack.
  FETCH
}
