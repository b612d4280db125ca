/// Incremental fetch sessions (KIP-227): a client names its partitions once, then only what
/// changes, and is answered only about partitions that have something new.
@NullMarked
package io.floe.gateway.kafka.session;

import org.jspecify.annotations.NullMarked;
