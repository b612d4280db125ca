/// The workers of one table, against a log, a metadata quorum and an object store that fail.
@NullMarked
package io.floe.simulation.tables;

import org.jspecify.annotations.NullMarked;
