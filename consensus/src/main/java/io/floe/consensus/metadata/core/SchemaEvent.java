package io.floe.consensus.metadata.core;

import io.floe.model.schema.SchemaChange;

/// The schema registry has changed. A registration has its id and version.
public record SchemaEvent(SchemaChange change) implements MetadataEvent {}
