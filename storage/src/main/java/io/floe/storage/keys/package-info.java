/// The key index of a partition: a cache of its committed records, in sorted immutable files.
@NullMarked
package io.floe.storage.keys;

import org.jspecify.annotations.NullMarked;
