/// The routes over [io.floe.api.admin.Admin].
@NullMarked
package io.floe.http.v1.admin;

import org.jspecify.annotations.NullMarked;
