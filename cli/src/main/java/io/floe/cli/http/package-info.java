/// The command line's client of the admin API.
@NullMarked
package io.floe.cli.http;

import org.jspecify.annotations.NullMarked;
