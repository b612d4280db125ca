/// Repair of sealed segments: when a node copies and removes replicas (`RepairScheduler`), one copy
/// (`RepairCore`), and the rate of all copies (`CopyPacer`, `SourcePacer`). Pure: no Pekko, I/O,
/// clock or thread.
@NullMarked
package io.floe.consensus.replication.core.repair;

import org.jspecify.annotations.NullMarked;
