/// Schemas of any format with their references, and the records that name them by id.
///
/// A format's libraries are loaded when its first schema is parsed.
@NullMarked
package io.floe.schemas;

import org.jspecify.annotations.NullMarked;
