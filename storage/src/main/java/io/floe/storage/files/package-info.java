/// The threads that may block, and their work on files: creating, opening and recycling them.
@NullMarked
package io.floe.storage.files;

import org.jspecify.annotations.NullMarked;
