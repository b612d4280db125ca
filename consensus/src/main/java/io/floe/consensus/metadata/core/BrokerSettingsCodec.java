package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataCodec.readConfigs;
import static io.floe.consensus.metadata.core.MetadataCodec.writeConfigs;

import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.WriterId;
import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The stored forms of broker settings, since version 10. The other forms are those of
/// [MetadataCodec].
///
/// ```
///   command 34  AlterBrokerSettings    u8 isForNode, i32 node if so,
///                                      i32 n, n × {text name, u8 isSet, text value if set}
///   command 35  DeclareTopicDefaults   i32 node, i64 process, configs
///   event 35    BrokerSettingsChanged  settings
///
///   settings  configs of the cluster, by node; configs from files that are in force, by node
///   by node   i32 n, n × {i32 node, configs}
/// ```
final class BrokerSettingsCodec {
  private static final int NODE_BYTES_MIN = 4 + 4;

  private BrokerSettingsCodec() {}

  static void writeAlter(ByteWriter out, AlterBrokerSettings command) {
    NodeId node = command.node();
    out.flag(node != null);
    if (node != null) {
      out.i32(node.value());
    }
    out.i32(command.changes().size());
    command.changes().forEach(change -> MetadataCodec.writeChange(out, change));
  }

  static AlterBrokerSettings readAlter(ByteReader in) {
    return new AlterBrokerSettings(
        in.flag() ? new NodeId(in.i32()) : null, MetadataCodec.readChanges(in));
  }

  static void writeDeclare(ByteWriter out, DeclareTopicDefaults command) {
    out.i32(command.process().node().value()).i64(command.process().incarnation().value());
    writeConfigs(out, command.values());
  }

  static DeclareTopicDefaults readDeclare(ByteReader in) {
    return new DeclareTopicDefaults(
        new WriterId(new NodeId(in.i32()), new ProcessIncarnation(in.i64())), readConfigs(in));
  }

  static void writeSettings(ByteWriter out, BrokerSettings settings) {
    writeConfigs(out, settings.cluster());
    writeByNode(out, settings.nodes());
    writeConfigs(out, settings.fileDefaults());
    writeByNode(out, settings.files());
  }

  static BrokerSettings readSettings(ByteReader in) {
    return new BrokerSettings(readConfigs(in), readByNode(in), readConfigs(in), readByNode(in));
  }

  private static void writeByNode(ByteWriter out, Map<NodeId, PSortedMap<String, String>> all) {
    out.i32(all.size());
    all.forEach((node, configs) -> writeConfigs(out.i32(node.value()), configs));
  }

  private static PSortedMap<NodeId, PSortedMap<String, String>> readByNode(ByteReader in) {
    PSortedMap<NodeId, PSortedMap<String, String>> all = TreePMap.empty();
    for (int left = in.count(NODE_BYTES_MIN); left > 0; left--) {
      all = all.plus(new NodeId(in.i32()), readConfigs(in));
    }
    return all;
  }
}
