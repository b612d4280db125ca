package io.floe.actors.node;

import com.typesafe.config.Config;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.model.metadata.MetadataState;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Keeps a secured cluster from coming back open. Security is a node's configuration, which is
/// often lost with its disk, so a restore or recovery into a new directory leaves a file there that
/// refuses a start without security. Only the file's existence counts.
///
/// Source: ADR 62.
final class SecurityRequirement {
  private static final String FILE = "security-required";

  private SecurityRequirement() {}

  /// Whether a node with these settings requires logins on some listener, or enforces ACLs.
  static boolean isSecured(Config config) {
    SecuritySettings settings = SecuritySettings.of(config);
    return settings.isEnabled()
        || settings.mode() == SecuritySettings.Mode.ENFORCE
        || ListenerSecurity.anySets(config, "authentication", "credentials", "certificate", "any");
  }

  /// Why a cluster counts as secured, or null if it does not. A backup and a restore point of
  /// version 1 do not record that, so their users and ACLs decide.
  static @Nullable String cause(MetadataState state, @Nullable RestorePoint point) {
    RestorePoint.Extension recorded = point == null ? null : point.extension();
    if (recorded != null) {
      return recorded.isSecured() ? "The cluster was secured" : null;
    }
    return state.security().users().isEmpty() && state.security().acls().isEmpty()
        ? null
        : "The cluster has users or ACLs, so it was probably secured";
  }

  /// The sentences for a report.
  static String warning(String cause, boolean isOpenAllowed) {
    return cause
        + (isOpenAllowed
            ? ". Because of --allow-open, the node also starts without security, and then anyone who reaches it can read, write and delete everything."
            : ", but its certificates and security settings are not saved with it. The node refuses to start without security: give it the cluster's security settings, or start a single node with --secure. To run it open, use --allow-open.");
  }

  static void impose(Path dataDir) throws IOException {
    DurableFiles.write(
        dataDir.resolve(FILE),
        "This node belongs to a cluster that was secured. It starts without security only if you delete this file.\n"
            .getBytes(StandardCharsets.US_ASCII));
  }

  static void check(Path dataDir, Config config) throws NodeStartException {
    Path file = dataDir.resolve(FILE);
    if (!Files.notExists(file) && !isSecured(config)) {
      throw new NodeStartException(
          "this node was restored or recovered from a secured cluster, but has no security settings, so anyone could read, write and delete everything."
              + " Give it the cluster's security settings, or start a single node with --secure. To run it open, delete "
              + file);
    }
  }
}
