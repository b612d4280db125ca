/// The routes of sessions, users, ACLs and quotas.
@NullMarked
package io.floe.http.v1.security;

import org.jspecify.annotations.NullMarked;
