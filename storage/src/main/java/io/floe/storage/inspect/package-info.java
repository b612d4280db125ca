/// Examines a segment file without opening its store.
@NullMarked
package io.floe.storage.inspect;

import org.jspecify.annotations.NullMarked;
