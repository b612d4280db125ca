package io.floe.gateway.kafka.admin;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.model.metadata.TopicRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// The properties of a topic that DescribeConfigs shows although the metadata does not store them
/// as configs. Tools that copy a topic send them back, so requests accept them.
final class TopicStatusConfigs {
  /// The two names of the replication factor.
  private static final List<String> FACTOR_NAMES =
      List.of(AdminConfigs.REPLICAS_WISHED, AdminConfigs.REPLICATION_FACTOR);

  private TopicStatusConfigs() {}

  /// A config that is not stored.
  record Entry(String name, String value, boolean isReadOnly, String documentation) {}

  static List<Entry> of(TopicRecord topic) {
    String factor = Integer.toString(topic.replicationFactor());
    return List.of(
        new Entry(
            AdminConfigs.REPLICAS_WISHED,
            factor,
            false,
            "Another name for " + AdminConfigs.REPLICATION_FACTOR + "."),
        new Entry(
            AdminConfigs.DAMAGED_SEGMENTS,
            ReportCodec.encodeDamagedSegments(topic),
            true,
            "Segments in which acknowledged records cannot be read on any replica. Reads of those records fail; `floe inspect segment` shows their offsets."),
        new Entry(
            AdminConfigs.REPLICATION_FACTOR,
            factor,
            false,
            "The replication factor. Partitions have fewer replicas while the cluster has fewer nodes. After a change, replicas are added or removed in the background."));
  }

  static boolean contains(String name) {
    return FACTOR_NAMES.contains(name) || name.equals(AdminConfigs.DAMAGED_SEGMENTS);
  }

  /// Says why a request cannot set these values, or returns null. Other configs are ignored.
  ///
  /// @param values by name; null stands for any change other than setting a value
  /// @param topic null for a topic that is being created
  static @Nullable ApiError problem(
      Map<String, @Nullable String> values, @Nullable TopicRecord topic) {
    if (values.containsKey(AdminConfigs.DAMAGED_SEGMENTS)) {
      String damaged = topic == null ? "" : ReportCodec.encodeDamagedSegments(topic);
      if (!damaged.equals(values.get(AdminConfigs.DAMAGED_SEGMENTS))) {
        return invalid(
            AdminConfigs.DAMAGED_SEGMENTS
                + " is read-only: it can only be set to the value that it has");
      }
    }
    Set<Integer> factors = new HashSet<>();
    for (String name : FACTOR_NAMES) {
      if (values.containsKey(name)) {
        Integer factor = parse(values.get(name));
        if (factor == null) {
          return invalid(name + " can only be set, and to a whole number");
        }
        factors.add(factor);
      }
    }
    return factors.size() > 1
        ? invalid(
            FACTOR_NAMES.stream()
                    .map(name -> name + "=" + values.get(name))
                    .collect(Collectors.joining(" contradicts "))
                + ": both name the replication factor")
        : null;
  }

  /// The replication factor among valid values, or null if they have none.
  static @Nullable Integer replicationFactor(Map<String, @Nullable String> values) {
    return parse(
        values.getOrDefault(
            AdminConfigs.REPLICATION_FACTOR, values.get(AdminConfigs.REPLICAS_WISHED)));
  }

  private static @Nullable Integer parse(@Nullable String value) {
    try {
      return value == null ? null : Integer.valueOf(value.strip());
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private static ApiError invalid(String message) {
    return new ApiError(Errors.INVALID_CONFIG, message);
  }
}
