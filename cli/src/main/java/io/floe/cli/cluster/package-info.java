/// `floe cluster` and `floe doctor`.
@NullMarked
package io.floe.cli.cluster;

import org.jspecify.annotations.NullMarked;
