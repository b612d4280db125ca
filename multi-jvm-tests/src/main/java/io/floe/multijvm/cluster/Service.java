package io.floe.multijvm.cluster;

/// A system beside the nodes that a [TestCluster] can run for them.
public enum Service {
  /// An S3 server for tiered storage: [TestCluster#bucket].
  OBJECT_STORE,
  /// Another cluster, of one node, for a mirror to copy: [TestCluster#source].
  MIRROR_SOURCE
}
