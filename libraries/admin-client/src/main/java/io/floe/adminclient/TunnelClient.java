package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.admin.UpgradeStatus;
import io.floe.api.admin.VerificationReport;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.api.admin.tunnel.ReportCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The client side of the admin operations that travel as Kafka configs. The `action` of each
/// method names the call in error messages.
final class TunnelClient {
  private final Admin admin;

  TunnelClient(Admin admin) {
    this.admin = admin;
  }

  <T> T report(String action, String name, Function<String, T> decoder) {
    return report(action, new ConfigResource(ConfigResource.Type.TOPIC, name), decoder);
  }

  private <T> T report(String action, ConfigResource resource, Function<String, T> decoder) {
    Map<String, String> parts = read(action, resource);
    try {
      return decoder.apply(RemoteFailures.present(action, AdminConfigs.join(parts)));
    } catch (IllegalArgumentException e) {
      throw undecodable(action, e);
    }
  }

  /// Returns null if the node runs a release that has no feature levels.
  @Nullable UpgradeStatus upgradeStatus(String action, int node) {
    var report =
        new ConfigResource(ConfigResource.Type.BROKER, AdminConfigs.UPGRADE_STATUS_OF + node);
    try {
      return report(action, report, ReportCodec::decodeUpgrade);
    } catch (RemoteException e) {
      if (e.kind() == Kind.INVALID) {
        return null;
      }
      throw e;
    }
  }

  @Nullable VerificationReport verification(String action, int node, String token) {
    String text = read(action, broker(node)).getOrDefault(AdminConfigs.VERIFY_REPORT, "");
    try {
      return ReportCodec.decodeVerification(token, text);
    } catch (IllegalArgumentException e) {
      throw undecodable(action, e);
    }
  }

  void operate(String action, int node, NodeOperation operation) {
    alter(action, broker(node), OpType.APPEND, operation.config(), operation.encode());
  }

  /// Appends to a config of a report, on any node.
  void append(String action, String report, String config, String value) {
    alter(
        action,
        new ConfigResource(ConfigResource.Type.TOPIC, report),
        OpType.APPEND,
        config,
        value);
  }

  /// Whether a failure may mean that the node does not know a report. Older nodes look for a topic
  /// of its name, and Kafka's brokers refuse the name.
  static boolean mayBeUnknownReport(RemoteException failure) {
    return failure.kind() == Kind.UNKNOWN_TOPIC || failure.kind() == Kind.INVALID;
  }

  void setDraining(String action, int node, boolean isDraining) {
    alter(
        action,
        new ConfigResource(ConfigResource.Type.BROKER, ""),
        isDraining ? OpType.APPEND : OpType.SUBTRACT,
        AdminConfigs.DRAINING_NODES,
        Integer.toString(node));
  }

  private Map<String, String> read(String action, ConfigResource resource) {
    Config config =
        RemoteFailures.await(
            action, admin.describeConfigs(List.of(resource)).values().get(resource));
    Map<String, String> values = new HashMap<>();
    config.entries().forEach(entry -> values.put(entry.name(), entry.value()));
    return values;
  }

  private void alter(
      String action, ConfigResource resource, OpType type, String name, String value) {
    AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), type);
    RemoteFailures.await(
        action, admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all());
  }

  private static ConfigResource broker(int node) {
    return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(node));
  }

  private static RemoteException undecodable(String action, IllegalArgumentException cause) {
    return new RemoteException(
        action + ": this version cannot read the node's answer: " + cause.getMessage(),
        Kind.FAILED,
        cause);
  }
}
