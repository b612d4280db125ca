/// The requests of transactional producers, and those that inspect their transactions.
@NullMarked
package io.floe.gateway.kafka.transaction;

import org.jspecify.annotations.NullMarked;
