package io.floe.http.rest;

import io.floe.api.Caller;

/// A request to the admin API.
///
/// @param target the path and query as they were sent, percent-encoded
/// @param mediaType the body's type in lower case and without parameters; empty if it has none
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ApiRequest(
    Caller caller, String method, String target, String mediaType, byte[] body) {
  /// A request without a body.
  public static ApiRequest of(Caller caller, String method, String target) {
    return new ApiRequest(caller, method, target, "", new byte[0]);
  }
}
