/// `floe schema`, and the schemas of `floe produce` and `floe consume`.
@NullMarked
package io.floe.cli.schema;

import org.jspecify.annotations.NullMarked;
