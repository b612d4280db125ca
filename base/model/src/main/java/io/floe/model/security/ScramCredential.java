package io.floe.model.security;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What verifies a password (RFC 5802). It is secret, because it lets its holder guess passwords
/// offline. Nobody may change the arrays.
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents.
public record ScramCredential(
    ScramMechanism mechanism, int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {
  /// Kafka's limits.
  public static final int ITERATIONS_MIN = 4096;

  public static final int ITERATIONS_MAX = 16_384;

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ScramCredential that
        && mechanism == that.mechanism
        && iterations == that.iterations
        && Arrays.equals(salt, that.salt)
        && Arrays.equals(storedKey, that.storedKey)
        && Arrays.equals(serverKey, that.serverKey);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(salt);
  }

  @Override
  public String toString() {
    return mechanism.saslName() + "(iterations=" + iterations + ")";
  }
}
