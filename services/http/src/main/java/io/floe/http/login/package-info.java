/// Finds out who has sent a request, and keeps the sessions of the console.
@NullMarked
package io.floe.http.login;

import org.jspecify.annotations.NullMarked;
