package io.floe.api.security;

import io.floe.api.Caller;
import io.floe.model.security.AclOperation;
import io.floe.model.security.ResourceType;
import java.io.Serial;
import java.util.Locale;

/// The caller lacks a right, and nothing was changed. The message may be shown to the caller: it
/// names no resource.
public final class AccessDeniedException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  private final ResourceType resourceType;

  public AccessDeniedException(ResourceType resourceType, String message) {
    super(message, null, false, false);
    this.resourceType = resourceType;
  }

  public static AccessDeniedException of(Caller caller, AclOperation operation, ResourceType type) {
    return new AccessDeniedException(
        type,
        "%s is not authorized to %s this %s"
            .formatted(caller.principal(), words(operation), words(type)));
  }

  private static String words(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Decides the error code of a protocol.
  public ResourceType resourceType() {
    return resourceType;
  }
}
