/// This cluster as a mirror uses it: its metadata, and what its nodes tell each other. The records
/// travel as JSON between releases, so fields may be added but not changed.
@NullMarked
package io.floe.mirror.cluster;

import org.jspecify.annotations.NullMarked;
