package io.floe.actors.log;

import io.floe.api.admin.Admin;
import io.floe.api.admin.Loggers;
import io.floe.api.admin.tunnel.RouteService;
import io.floe.api.group.Groups;
import io.floe.api.health.Findings;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.Log;
import io.floe.api.metrics.Metrics;
import io.floe.api.mirror.MirrorMetadata;
import io.floe.api.mirror.Mirrors;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Security;
import io.floe.api.table.TableMetadataLog;
import io.floe.api.table.Tables;
import io.floe.api.tls.TlsFiles;
import io.floe.api.transaction.Transactions;
import org.jspecify.annotations.Nullable;

/// A handle to the API of a node in this process. Applications only pass it on, to `ClientLog.of`
/// or a settings factory; its methods are internal.
///
/// Thread-safety: any thread.
public interface LogService {

  Log log();

  Admin admin();

  /// The cluster's consumer groups; [Groups#NONE] until this node's group coordinator has started.
  Groups groups();

  /// Installs what [#groups] returns. The group coordinator calls this when it starts.
  void provideGroups(Groups groups);

  Transactions transactions();

  PeerRpc peers();

  Metrics metrics();

  /// Runs the background work of every component, and ends it with the node.
  Jobs jobs();

  /// Where components register the findings that only this node knows. The default is for logs in
  /// memory, which have no peers to report to.
  default Findings findings() {
    return new Findings();
  }

  /// The security services of this handle. The node's own handle is [Security#TRUSTED]; listeners
  /// get one that checks their callers.
  Security security();

  /// The loggers of the node's process. Null if an application embeds the node.
  default @Nullable Loggers loggers() {
    return null;
  }

  /// The routes of the admin API. Null if an application embeds the node, and until the process has
  /// provided them.
  default @Nullable RouteService routes() {
    return null;
  }

  /// Installs what [#routes] returns. Only the handle that listeners get keeps them, so routes that
  /// were built on an unguarded handle never reach a listener.
  default void provideRoutes(RouteService routes) {}

  /// Null unless `floe-mirror` is on the class path, and in the node's own handle.
  default @Nullable Mirrors mirrors() {
    return null;
  }

  /// Null except in the node's own handle.
  default @Nullable MirrorMetadata mirrorMetadata() {
    return null;
  }

  /// Null unless `floe-tables` is on the class path, and in the node's own handle.
  default @Nullable Tables tables() {
    return null;
  }

  /// Null except in the node's own handle.
  default @Nullable TableMetadataLog tableMetadata() {
    return null;
  }

  /// The files with which this process proves to other nodes that it is one. Null if the nodes have
  /// no certificates, and in the handle that listeners get.
  default @Nullable TlsFiles clusterTls() {
    return null;
  }
}
