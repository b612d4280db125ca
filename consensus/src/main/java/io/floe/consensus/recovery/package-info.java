/// The pure core that plans a cluster's recovery after a majority of its voters lost their disks.
@NullMarked
package io.floe.consensus.recovery;

import org.jspecify.annotations.NullMarked;
