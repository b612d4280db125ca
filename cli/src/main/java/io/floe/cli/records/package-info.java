/// `floe produce` and `floe consume`.
@NullMarked
package io.floe.cli.records;

import org.jspecify.annotations.NullMarked;
