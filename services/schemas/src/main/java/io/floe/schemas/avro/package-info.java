/// Avro schemas, on Apache Avro.
@NullMarked
package io.floe.schemas.avro;

import org.jspecify.annotations.NullMarked;
