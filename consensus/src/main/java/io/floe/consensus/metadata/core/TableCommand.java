package io.floe.consensus.metadata.core;

import io.floe.model.table.TableChange;

/// Changes a table.
public record TableCommand(TableChange change) implements MetadataCommand {}
