/// Protobuf schemas. Wire parses their text, and `protobuf-java` links them and reads records.
@NullMarked
package io.floe.schemas.protobuf;

import org.jspecify.annotations.NullMarked;
