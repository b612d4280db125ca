package io.floe.s3;

import io.floe.storage.objects.ObjectStoreException.Kind;
import java.io.Serial;

/// Carries a problem with the credentials or the proxy through the SDK, which does not repeat the
/// request for it. The message has no secret.
final class RequestFailure extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  final Kind kind;

  RequestFailure(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }
}
