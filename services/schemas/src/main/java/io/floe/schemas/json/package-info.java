/// JSON Schema, from draft 4 to 2020-12. networknt's validator judges values, and this package
/// resolves references and compares schemas.
@NullMarked
package io.floe.schemas.json;

import org.jspecify.annotations.NullMarked;
