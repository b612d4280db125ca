/// Consumer group membership, start offsets and offset commits.
@NullMarked
package io.floe.client.internal.group;

import org.jspecify.annotations.NullMarked;
