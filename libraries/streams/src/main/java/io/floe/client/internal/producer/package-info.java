/// The stream stage that batches and appends records.
@NullMarked
package io.floe.client.internal.producer;

import org.jspecify.annotations.NullMarked;
