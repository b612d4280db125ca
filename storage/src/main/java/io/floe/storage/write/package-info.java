/// The append path: open segments, the store thread and group commit.
@NullMarked
package io.floe.storage.write;

import org.jspecify.annotations.NullMarked;
