/// The routes under `/v1/groups`.
@NullMarked
package io.floe.http.v1.groups;

import org.jspecify.annotations.NullMarked;
