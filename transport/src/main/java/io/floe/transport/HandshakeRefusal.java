package io.floe.transport;

/// Why a node that asked for a session gets none. Reported once per node and reason until a session
/// with that node comes about.
public enum HandshakeRefusal {
  /// It speaks another version of the frames.
  WRONG_VERSION,
  /// It belongs to another cluster.
  WRONG_CLUSTER,
  /// It authenticates in another way, or not at all.
  WRONG_AUTHENTICATION,
  /// Its handshake is not sealed with our key: it has another key, or somebody forges.
  WRONG_KEY,
  /// It believes that this node is another one: an address is wrong.
  WRONG_NODE,
  /// It says that it is this very node: two nodes have one id.
  SAME_NODE,
  /// It is no peer here (yet).
  UNKNOWN_NODE,
  /// It is an older process of a node whose newer process was heard already.
  OLD_INCARNATION,
  /// It knows a newer process of this very node: this one should not run any more.
  NEWER_SELF,
  /// Its handshake makes no sense: a fault of the program at the other end.
  MALFORMED
}
