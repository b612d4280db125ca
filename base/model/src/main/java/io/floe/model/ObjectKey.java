package io.floe.model;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The key of an uploaded segment: `CLUSTER-ID/TOPIC-ID/PARTITION/SEGMENT-SWEEP-NONCE`.
///
/// @param clusterId of the cluster that uploaded it
/// @param sweep that cluster's sweep number when the upload began
/// @param nonce random, so that no key is used twice
public record ObjectKey(
    String clusterId, PartitionId partition, SegmentId segment, long sweep, long nonce) {
  /// The prefix of all markers, so that a store's clusters can be listed without their objects.
  public static final String MARKERS = "clusters/";

  private static final Pattern FORM =
      Pattern.compile("([\\w-]+)/([0-9a-f-]{36})/(\\d+)/(\\d+)-(\\d+)-([0-9a-f]{16})");

  /// Empty for every text that [#toString()] does not give.
  public static Optional<ObjectKey> parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      TopicId topic = new TopicId(UUID.fromString(parts.group(2)));
      return Optional.of(
              new ObjectKey(
                  parts.group(1),
                  new PartitionId(topic, Integer.parseInt(parts.group(3))),
                  new SegmentId(Long.parseLong(parts.group(4))),
                  Long.parseLong(parts.group(5)),
                  Long.parseUnsignedLong(parts.group(6), 16)))
          .filter(key -> key.toString().equals(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /// The key of the object that a cluster writes before its first upload. A store without it is the
  /// wrong bucket, or a volume that is not mounted.
  public static String marker(String clusterId) {
    return MARKERS + clusterId;
  }

  @Override
  public String toString() {
    String hex = Long.toHexString(nonce);
    String name = segment + "-" + sweep + "-" + "0".repeat(16 - hex.length()) + hex;
    return clusterId + "/" + partition.topic() + "/" + partition.index() + "/" + name;
  }
}
