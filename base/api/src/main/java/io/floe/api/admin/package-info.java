/// Admin operations on topics, segments and the cluster.
@NullMarked
package io.floe.api.admin;

import org.jspecify.annotations.NullMarked;
