/// What the admin API shows of the process that runs a node.
@NullMarked
package io.floe.http.diagnostics;

import org.jspecify.annotations.NullMarked;
