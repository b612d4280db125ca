package io.floe.actors.keys;

import io.floe.actors.log.LogService;
import io.floe.api.log.Log;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.Peers;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.keys.KeyDigest;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.storage.keys.IndexEntry;
import io.floe.storage.keys.IndexScope;
import io.floe.storage.keys.RunIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds other nodes' key indexes, and serves this node's to them.
///
/// Thread-safety: any thread that may block.
final class IndexPeers {
  private final Log log;
  private final Peers calls;
  private final Function<PartitionId, @Nullable PartitionIndex> indexes;

  IndexPeers(LogService node, Function<PartitionId, @Nullable PartitionIndex> indexes) {
    log = node.log();
    calls = new Peers(node.peers(), node.jobs().run("key-peer-call"));
    this.indexes = indexes;
    new Peers(node.peers(), node.jobs().pool("key-peers", 4, PeerRpc.OPEN_MAX))
        .serve(
            IndexCalls.OFFER.handler(this::offer),
            IndexCalls.LATEST.handler(this::latest),
            IndexCalls.SCAN.handler(this::scan));
  }

  /// The live node whose index reaches furthest, or the first that reaches `enough`; null if none
  /// has one.
  @Nullable RemoteIndex furthest(IndexScope scope, long from, long enough) {
    CompletableFuture<Boolean> isSatisfied = new CompletableFuture<>();
    List<CompletableFuture<Optional<RemoteIndex>>> offers =
        log.metadata().nodes().stream()
            .map(NodeRecord::id)
            .filter(node -> !node.equals(log.nodeId()) && log.isLive(node))
            .map(node -> ask(node, scope, from))
            .toList();
    for (CompletableFuture<Optional<RemoteIndex>> offer : offers) {
      var _ =
          offer.thenAccept(
              found ->
                  found
                      .filter(index -> index.end() >= enough)
                      .ifPresent(_ -> isSatisfied.complete(true)));
    }
    CompletableFuture.anyOf(
            isSatisfied, CompletableFuture.allOf(offers.toArray(CompletableFuture<?>[]::new)))
        .join();
    return offers.stream()
        .flatMap(offer -> offer.getNow(Optional.empty()).stream())
        .max(Comparator.comparingLong(RemoteIndex::end))
        .orElse(null);
  }

  /// Whether each replica of the open segment has its own index of all that this one has.
  boolean areReplicasComplete(RunIndex index, PartitionRecord record) {
    return record.last().replicas().stream()
        .allMatch(
            replica ->
                ask(replica.node(), index.scope(), record.logStartOffset())
                    .join()
                    .filter(other -> other.end() >= index.position())
                    .isPresent());
  }

  private CompletableFuture<Optional<RemoteIndex>> ask(NodeId node, IndexScope scope, long from) {
    return calls
        .call(node, IndexCalls.OFFER, new IndexCalls.Inquiry(scope.partition(), from))
        .exceptionally(_ -> Optional.empty())
        .thenApply(
            offer ->
                offer
                    .filter(each -> each.fingerprint() == scope.fingerprint(from, each.position()))
                    .map(each -> new RemoteIndex(calls, node, scope, from, each.position())));
  }

  private @Nullable RunIndex complete(PartitionId id) {
    PartitionIndex partition = indexes.apply(id);
    return partition == null ? null : partition.complete();
  }

  private Optional<IndexCalls.Offer> offer(IndexCalls.Inquiry inquiry) {
    return Optional.ofNullable(complete(inquiry.partition()))
        .map(
            index -> {
              long position = index.position();
              return new IndexCalls.Offer(
                  position, index.scope().fingerprint(inquiry.from(), position));
            });
  }

  private Optional<IndexCalls.Found> latest(IndexCalls.Latest request) {
    return search(
        request.range(),
        index -> {
          List<IndexEntry> found = new ArrayList<>();
          for (KeyDigest key : request.keys()) {
            Optional.ofNullable(index.latest(key)).ifPresent(found::add);
          }
          return found;
        });
  }

  private Optional<IndexCalls.Found> scan(IndexCalls.Scan request) {
    return search(
        request.range(),
        index -> {
          if (!request.isOfAllKeys()) {
            return index.history(request.bound(), request.limit());
          }
          PartitionIndex partition = indexes.apply(request.range().partition());
          if (partition != null && index.flushedEnd() < request.range().to()) {
            partition.flush();
          }
          if (index.flushedEnd() < request.range().to()) {
            throw new IOException("the index was closed");
          }
          return index.export(request.bound(), request.limit());
        });
  }

  @FunctionalInterface
  private interface Search {
    List<IndexEntry> in(RunIndex index) throws IOException;
  }

  private Optional<IndexCalls.Found> search(IndexCalls.Range range, Search search) {
    RunIndex index = complete(range.partition());
    if (index == null
        || index.position() < range.to()
        || index.scope().fingerprint(range.from(), range.to()) != range.fingerprint()) {
      return Optional.empty();
    }
    try {
      List<IndexEntry> entries = search.in(index);
      return Optional.of(new IndexCalls.Found(index.position(), entries));
    } catch (IOException _) {
      // The caller turns to another node, and this node's indexer reports its own problem.
      return Optional.empty();
    }
  }
}
