/// The routes of transactional ids.
@NullMarked
package io.floe.http.v1.transactions;

import org.jspecify.annotations.NullMarked;
