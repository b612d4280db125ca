package io.floe.tables.health;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.StoreUsage;
import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.model.NodeId;
import io.floe.model.bytes.Formats;
import io.floe.model.bytes.MessageFormats;
import io.floe.model.bytes.MessageFormats.Empty;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Asks nodes how many bytes their disks have left for new segments.
record FreeSpace(Peers peers) {
  static final PeerCall<Empty, Long> CALL =
      PeerCall.of(
          PeerService.TABLE_DISKS, MessageFormats.EMPTY, Formats.I64, Duration.ofSeconds(3));

  /// Answers for this node from now on.
  static FreeSpace serve(LogService node) {
    var peers = new Peers(node.peers(), node.jobs().run("table-disks"));
    peers.serve(
        CALL.asyncHandler(
            (_, _) ->
                node.admin()
                    .storeUsage(Caller.NODE)
                    .thenApplyAsync(FreeSpace::bytes, peers.threads())));
    return new FreeSpace(peers);
  }

  CompletableFuture<Long> of(NodeId node) {
    return peers.call(node, CALL, new Empty());
  }

  /// Counts each file system once. It waits for the disks.
  static long bytes(List<StoreUsage> directories) {
    Map<FileStore, Long> free = new HashMap<>();
    try {
      for (StoreUsage usage : directories) {
        if (!usage.isCordoned()) {
          free.put(Files.getFileStore(usage.directory()), usage.usableBytes());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return free.values().stream().mapToLong(Long::longValue).sum();
  }
}
