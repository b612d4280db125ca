/// The schema registry's part of the metadata, and the rules that change it. Nothing here parses a
/// schema, because the nodes of a cluster may have different versions of the parsers.
@NullMarked
package io.floe.model.schema;

import org.jspecify.annotations.NullMarked;
