package io.floe.actors.keys;

import io.floe.api.peer.PeerCall;
import io.floe.api.peer.Peers;
import io.floe.model.NodeId;
import io.floe.model.keys.KeyDigest;
import io.floe.storage.keys.IndexEntry;
import io.floe.storage.keys.IndexScope;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Another node's key index, for the offsets from `from` up to `end`.
///
/// Thread-safety: any thread that may block. Errors: `IOException` if the node does not answer,
/// which must never pass for an absent key.
final class RemoteIndex {
  /// Half a mebibyte of entries.
  static final int PAGE_ENTRIES = 16_384;

  private static final int KEYS_MAX = 4_096;

  private final Peers calls;
  private final NodeId node;
  private final IndexScope scope;
  private final IndexCalls.Range range;
  private volatile boolean hasFailed;

  RemoteIndex(Peers calls, NodeId node, IndexScope scope, long from, long end) {
    this.calls = calls;
    this.node = node;
    this.scope = scope;
    range = new IndexCalls.Range(scope.partition(), from, end, scope.fingerprint(from, end));
  }

  RemoteIndex upTo(long end) {
    return new RemoteIndex(calls, node, scope, range.from(), end);
  }

  NodeId node() {
    return node;
  }

  long from() {
    return range.from();
  }

  long end() {
    return range.to();
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /// The latest entries of those keys that have one. They may lie beyond the end.
  Map<KeyDigest, IndexEntry> latest(List<KeyDigest> keys) throws IOException {
    Map<KeyDigest, IndexEntry> found = new HashMap<>();
    for (int i = 0; i < keys.size(); i += KEYS_MAX) {
      call(
              IndexCalls.LATEST,
              new IndexCalls.Latest(range, keys.subList(i, Math.min(keys.size(), i + KEYS_MAX))))
          .entries()
          .forEach(entry -> found.put(new KeyDigest(entry.high(), entry.low()), entry));
    }
    return found;
  }

  List<IndexEntry> history(IndexEntry bound, int limit) throws IOException {
    return call(IndexCalls.SCAN, new IndexCalls.Scan(range, bound, limit, false)).entries().stream()
        .filter(entry -> entry.offset() < end())
        .toList();
  }

  /// A page of the entries of all keys, which may lie beyond the end. A bound stays valid however
  /// the node merges its runs.
  IndexCalls.Found export(IndexEntry bound) throws IOException {
    return call(IndexCalls.SCAN, new IndexCalls.Scan(range, bound, PAGE_ENTRIES, true));
  }

  private <Q> IndexCalls.Found call(PeerCall<Q, Optional<IndexCalls.Found>> call, Q request)
      throws IOException {
    Optional<IndexCalls.Found> found =
        calls.call(node, call, request).exceptionally(_ -> Optional.empty()).join();
    if (found.isEmpty()) {
      hasFailed = true;
      throw new IOException(
          "node " + node + ", which has the older part of the key index, does not answer");
    }
    return found.get();
  }
}
