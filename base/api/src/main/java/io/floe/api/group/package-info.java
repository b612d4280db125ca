/// Consumer group membership and offset commits.
@NullMarked
package io.floe.api.group;

import org.jspecify.annotations.NullMarked;
