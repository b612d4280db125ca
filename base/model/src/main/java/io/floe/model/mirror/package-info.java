/// The mirrors' part of the metadata. `docs/internals/mirroring.md` explains how it is used.
@NullMarked
package io.floe.model.mirror;

import org.jspecify.annotations.NullMarked;
