/// A whole cluster's data plane under one seed: the cores of writers, replicas, sealers and
/// repairs, on disks, networks and a metadata log that fail.
@NullMarked
package io.floe.simulation.cluster;

import org.jspecify.annotations.NullMarked;
