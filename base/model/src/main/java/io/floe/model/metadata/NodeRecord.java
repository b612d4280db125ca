package io.floe.model.metadata;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A registered node.
///
/// @param kafkaHost where its default Kafka listener is reached, 1 to 255 characters
/// @param kafkaPort 0 when it serves none
/// @param rack failure domain, at most 255 characters, or null
/// @param dataHost where other nodes reach its data plane (UDP), at most 255 characters; empty when
///   it told none, as before there was one
/// @param dataPort 0 when there is none
/// @param isDraining an operator wants it empty: it gets no new copy and no new leadership while
///   others can take them. Kept over restarts of the node; set only by its own command
/// @param namedListeners its Kafka listeners besides the default one, in name order; none below
///   feature level 2
public record NodeRecord(
    NodeId id,
    StoreIncarnation store,
    ProcessIncarnation process,
    String kafkaHost,
    int kafkaPort,
    @Nullable String rack,
    String dataHost,
    int dataPort,
    boolean isDraining,
    List<KafkaEndpoint> namedListeners) {
  private static final int TEXT_LENGTH_MAX = 255;

  public NodeRecord {
    if (kafkaHost.isEmpty() || kafkaHost.length() > TEXT_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "Kafka host of node " + id + " has " + kafkaHost.length() + " characters, not 1 to 255");
    }
    if (kafkaPort < 0 || kafkaPort > 65_535) {
      throw new IllegalArgumentException(
          "Kafka port " + kafkaPort + " of node " + id + " is not 0 to 65535");
    }
    if (rack != null && rack.length() > TEXT_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "rack of node " + id + " has " + rack.length() + " characters, at most 255");
    }
    if (dataHost.length() > TEXT_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "data host of node " + id + " has " + dataHost.length() + " characters, at most 255");
    }
    if (dataPort < 0 || dataPort > 65_535 || dataHost.isEmpty() != (dataPort == 0)) {
      throw new IllegalArgumentException(
          "data address '"
              + dataHost
              + "' port "
              + dataPort
              + " of node "
              + id
              + " is neither none nor a host and a port of 1 to 65535");
    }
    namedListeners =
        namedListeners.stream().sorted(Comparator.comparing(KafkaEndpoint::listener)).toList();
    Set<String> names = new HashSet<>(Set.of(KafkaEndpoint.DEFAULT_LISTENER));
    for (KafkaEndpoint endpoint : namedListeners) {
      if (!names.add(endpoint.listener())) {
        throw new IllegalArgumentException(
            "node " + id + " has two listeners named " + endpoint.listener());
      }
    }
    if (namedListeners.size() > KafkaEndpoint.NAMED_LISTENERS_MAX) {
      throw new IllegalArgumentException(
          "node " + id + " has " + namedListeners.size() + " named listeners, at most 16");
    }
  }

  /// A node whose only Kafka listener is the default one.
  public NodeRecord(
      NodeId id,
      StoreIncarnation store,
      ProcessIncarnation process,
      String kafkaHost,
      int kafkaPort,
      @Nullable String rack,
      String dataHost,
      int dataPort,
      boolean isDraining) {
    this(id, store, process, kafkaHost, kafkaPort, rack, dataHost, dataPort, isDraining, List.of());
  }

  /// A node without a data plane that is not draining.
  public NodeRecord(
      NodeId id,
      StoreIncarnation store,
      ProcessIncarnation process,
      String kafkaHost,
      int kafkaPort,
      @Nullable String rack) {
    this(id, store, process, kafkaHost, kafkaPort, rack, "", 0, false);
  }

  /// The copies that this node's store holds are known by this name.
  public ReplicaId replica() {
    return new ReplicaId(id, store);
  }

  /// The node's present life, as a writer.
  public WriterId writer() {
    return new WriterId(id, process);
  }

  public NodeRecord withDraining(boolean draining) {
    return new NodeRecord(
        id,
        store,
        process,
        kafkaHost,
        kafkaPort,
        rack,
        dataHost,
        dataPort,
        draining,
        namedListeners);
  }

  public NodeRecord withNamedListeners(List<KafkaEndpoint> listeners) {
    return new NodeRecord(
        id, store, process, kafkaHost, kafkaPort, rack, dataHost, dataPort, isDraining, listeners);
  }

  /// All its Kafka listeners, the default one first.
  public List<KafkaEndpoint> kafkaEndpoints() {
    List<KafkaEndpoint> all = new ArrayList<>(namedListeners);
    if (kafkaPort != 0) {
      all.add(0, new KafkaEndpoint(KafkaEndpoint.DEFAULT_LISTENER, kafkaHost, kafkaPort));
    }
    return all;
  }

  /// Whether it has a Kafka listener of this name.
  public boolean hasListener(String listener) {
    return listener.equals(KafkaEndpoint.DEFAULT_LISTENER)
        ? kafkaPort != 0
        : kafkaEndpoint(listener) != null;
  }

  /// The address of its Kafka listener of this name, or null if it has none.
  public @Nullable KafkaEndpoint kafkaEndpoint(String listener) {
    if (listener.equals(KafkaEndpoint.DEFAULT_LISTENER)) {
      return kafkaPort == 0 ? null : new KafkaEndpoint(listener, kafkaHost, kafkaPort);
    }
    for (KafkaEndpoint endpoint : namedListeners) {
      if (endpoint.listener().equals(listener)) {
        return endpoint;
      }
    }
    return null;
  }

  /// Whether this node has a rack, and `other` names a different one.
  public boolean isOutsideRack(@Nullable String other) {
    return rack != null && other != null && !other.isEmpty() && !rack.equals(other);
  }
}
