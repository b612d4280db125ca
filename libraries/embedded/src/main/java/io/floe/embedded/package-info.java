/// Durable topics and named cursors inside a process, on Floe's storage engine: no cluster, no
/// actors, no network. Begin with [io.floe.embedded.EmbeddedLog].
@NullMarked
package io.floe.embedded;

import org.jspecify.annotations.NullMarked;
