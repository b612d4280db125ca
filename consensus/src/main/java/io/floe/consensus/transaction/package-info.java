/// The transaction coordinator's core, and the records of `__transaction_state`.
@NullMarked
package io.floe.consensus.transaction;

import org.jspecify.annotations.NullMarked;
