package io.floe.api.security;

import io.floe.api.Caller;
import io.floe.model.security.Resource;

/// The audit log, for the events that only a listener sees. [Access] records denials, and the node
/// API records changes.
///
/// Thread-safety: any thread; no method blocks.
public interface Audit {
  void login(Caller caller, String mechanism);

  /// Records and counts a failed login or TLS handshake, and logs its reason.
  ///
  /// @param caller anonymous, or with the principal that the client claimed
  /// @param mechanism a SASL name, [Login#CERTIFICATE] for any TLS failure, or [Login#NONE]
  /// @param reason holds no secret
  void loginFailed(Caller caller, String mechanism, String reason);

  /// Records an administrative change that does not pass through the node API.
  ///
  /// @param operation such as `delete-group`
  /// @param detail holds no secret; may be empty
  void change(Caller caller, String operation, Resource resource, boolean isDone, String detail);
}
