/// What the internal packages share. Nothing here or below is part of the offered API.
@NullMarked
package io.floe.client.internal;

import org.jspecify.annotations.NullMarked;
