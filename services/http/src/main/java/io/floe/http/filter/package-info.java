/// The filter by which the API, the console and `floe consume` select records.
@NullMarked
package io.floe.http.filter;

import org.jspecify.annotations.NullMarked;
