/// Share groups: topics that are worked as queues.
@NullMarked
package io.floe.api.share;

import org.jspecify.annotations.NullMarked;
