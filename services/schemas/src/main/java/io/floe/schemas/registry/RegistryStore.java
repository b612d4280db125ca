package io.floe.schemas.registry;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaState;

/// A node's access to the registry's state. Its methods block, and throw if the cluster is
/// unavailable or the caller lacks a right.
public interface RegistryStore {
  /// This node's state, which may be behind.
  SchemaState local();

  /// The state with every change that completed before the call.
  SchemaState latest();

  /// Makes a change. False if the state machine has refused it, and nothing has changed.
  boolean propose(SchemaChange change, long checkedRevision);

  /// This node's view of the cluster's level.
  FeatureLevel featureLevel();

  /// Whether the caller has stopped waiting. It is asked about once a millisecond during a check.
  boolean isAbandoned();
}
