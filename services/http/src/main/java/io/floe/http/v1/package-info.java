/// The routes under `/v1`, which `openapi.yaml` describes.
@NullMarked
package io.floe.http.v1;

import org.jspecify.annotations.NullMarked;
