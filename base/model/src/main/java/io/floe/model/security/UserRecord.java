package io.floe.model.security;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user who logs in with a password. Users of certificates and tokens have no record.
///
/// @param createdVersion the metadata version that created the user; it tells a deleted user from a
///   new one of the same name
/// @param credentials not empty; one for each mechanism, in the order of the mechanisms
public record UserRecord(String name, long createdVersion, List<ScramCredential> credentials) {
  /// The `createdVersion` of a cluster's first user, who can log in before the metadata stores it.
  public static final long FIRST_USER_VERSION = 0;

  public UserRecord {
    credentials = List.copyOf(credentials);
  }

  public @Nullable ScramCredential credential(ScramMechanism mechanism) {
    return credentials.stream()
        .filter(each -> each.mechanism() == mechanism)
        .findAny()
        .orElse(null);
  }
}
