package io.floe.api.admin;

/// A partition as operators name it.
public record PartitionName(String topic, int index) {
  /// Returns Kafka's notation, `topic-index`.
  @Override
  public String toString() {
    return topic + "-" + index;
  }
}
