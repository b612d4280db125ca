/// Requests, responses, routing and errors of the admin API, independent of the HTTP server.
@NullMarked
package io.floe.http.rest;

import org.jspecify.annotations.NullMarked;
