package io.floe.http.rest;

import io.floe.api.Caller;

/// The login of the client that has sent a request. It stays on the node that the client asked.
///
/// Thread-safety: the thread of the request. Errors: a [Problem].
public interface ClientLogin {
  /// The client, which changes when it opens a session.
  Caller caller();

  /// How the client has proved who it is: `password`, `token`, `certificate` or `none`.
  String method();

  /// Whether the login belongs to a session.
  boolean hasSession();

  /// Opens a session, and returns the value of `Set-Cookie`.
  String logInWithPassword(String user, String password);

  /// Opens a session, and returns the value of `Set-Cookie`.
  String logInWithToken(String token);

  /// Ends the session, and returns the value of `Set-Cookie`.
  String logOut();
}
