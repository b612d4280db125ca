package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataCodec.readTopicId;
import static io.floe.consensus.metadata.core.MetadataCodec.writeTopicId;

import io.floe.consensus.metadata.core.MetadataCommand.AssignReplicas;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicasAssigned;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.metadata.ReplicaAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// The stored forms of replica assignments, for [CommandCodec], [MetadataCodec] and
/// [MetadataSnapshot]. All belong to version 7.
///
/// ```
///   nodes             u16 n, n × i32 node
///   node lists        i32 n, n × nodes
///   indexes           i32 n, n × i32 partition index
///   assignment        nodes preferred, u8 isReassigning, nodes previous if so
///   AssignReplicas    uuid, i32 n, n × {i32 index, nodes}, u8 isSet, i32 replication factor if so
///   ReplicasAssigned  uuid, i32 n, n × {i32 index, assignment}
/// ```
final class AssignmentCodec {
  private AssignmentCodec() {}

  static void writeCommand(ByteWriter out, AssignReplicas command) {
    writeTopicId(out, command.id());
    writeByIndex(out, command.replicas(), nodes -> writeNodes(out, nodes));
    Integer factor = command.replicationFactor();
    out.u8(factor == null ? 0 : 1);
    if (factor != null) {
      out.i32(factor);
    }
  }

  static AssignReplicas readCommand(ByteReader in) {
    TopicId id = readTopicId(in);
    SortedMap<Integer, List<NodeId>> replicas = readByIndex(in, AssignmentCodec::readNodes);
    return new AssignReplicas(id, replicas, in.flag() ? Integer.valueOf(in.i32()) : null);
  }

  static void writeEvent(ByteWriter out, ReplicasAssigned event) {
    writeTopicId(out, event.id());
    writeByIndex(out, event.assignments(), assignment -> writeAssignment(out, assignment));
  }

  static ReplicasAssigned readEvent(ByteReader in) {
    return new ReplicasAssigned(readTopicId(in), readByIndex(in, AssignmentCodec::readAssignment));
  }

  static void writeAssignment(ByteWriter out, ReplicaAssignment assignment) {
    writeNodes(out, assignment.preferred());
    List<NodeId> previous = assignment.previous();
    out.u8(previous == null ? 0 : 1);
    if (previous != null) {
      writeNodes(out, previous);
    }
  }

  static ReplicaAssignment readAssignment(ByteReader in) {
    return new ReplicaAssignment(readNodes(in), in.flag() ? readNodes(in) : null);
  }

  static void writeNodeLists(ByteWriter out, List<List<NodeId>> lists) {
    out.i32(lists.size());
    lists.forEach(nodes -> writeNodes(out, nodes));
  }

  static List<List<NodeId>> readNodeLists(ByteReader in) {
    List<List<NodeId>> lists = new ArrayList<>();
    for (int left = in.count(2); left > 0; left--) {
      lists.add(readNodes(in));
    }
    return lists;
  }

  static void writeIndexes(ByteWriter out, TopicId topic, List<Integer> indexes) {
    writeTopicId(out, topic);
    out.i32(indexes.size());
    indexes.forEach(out::i32);
  }

  static List<Integer> readIndexes(ByteReader in) {
    List<Integer> indexes = new ArrayList<>();
    for (int left = in.count(4); left > 0; left--) {
      indexes.add(in.i32());
    }
    return indexes;
  }

  static void writeNodes(ByteWriter out, List<NodeId> nodes) {
    out.u16(nodes.size());
    nodes.forEach(node -> out.i32(node.value()));
  }

  static List<NodeId> readNodes(ByteReader in) {
    List<NodeId> nodes = new ArrayList<>();
    for (int left = in.u16(); left > 0; left--) {
      nodes.add(new NodeId(in.i32()));
    }
    return nodes;
  }

  private static <T> void writeByIndex(
      ByteWriter out, SortedMap<Integer, T> values, Consumer<T> write) {
    out.i32(values.size());
    values.forEach(
        (index, value) -> {
          out.i32(index);
          write.accept(value);
        });
  }

  private static <T> SortedMap<Integer, T> readByIndex(
      ByteReader in, Function<ByteReader, T> read) {
    SortedMap<Integer, T> values = new TreeMap<>();
    for (int left = in.count(4 + 2); left > 0; left--) {
      values.put(in.i32(), read.apply(in));
    }
    return values;
  }
}
