package io.floe.gateway.walrus;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;

/// A client's connection, unique in the cluster: whoever was handed a record and has not said yet
/// that it arrived.
///
/// @param node where the connection is
/// @param process which life of that node
/// @param connection number of the connection in it
record Holder(NodeId node, ProcessIncarnation process, long connection) {}
