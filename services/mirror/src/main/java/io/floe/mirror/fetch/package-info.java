/// The data path of a mirror: it fetches for the partitions that this node leads, and appends.
@NullMarked
package io.floe.mirror.fetch;

import org.jspecify.annotations.NullMarked;
