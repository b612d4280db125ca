/// Sealed segments in an object store: their upload, and reads of them.
@NullMarked
package io.floe.storage.remote;

import org.jspecify.annotations.NullMarked;
