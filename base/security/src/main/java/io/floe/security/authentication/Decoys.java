package io.floe.security.authentication;

import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.UserRecord;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Credentials for users who do not exist.
///
/// SCRAM shows a salt before the client has proved anything. A salt that differed between attempts,
/// nodes or restarts would tell that the user is unknown. So it is derived from the name and from a
/// secret that all nodes have: the verifier of the cluster's oldest user.
///
/// Thread-safety: any thread.
final class Decoys {
  private record Source(Map<String, UserRecord> users, @Nullable UserRecord oldest) {}

  private volatile Source source = new Source(Map.of(), null);

  ScramCredential of(Map<String, UserRecord> users, String name, ScramMechanism mechanism) {
    UserRecord oldest = oldest(users);
    byte[] secret =
        oldest == null ? KeyedHash.PROCESS_KEY : oldest.credentials().getFirst().serverKey();
    ScramCredential model = oldest == null ? null : oldest.credential(mechanism);
    byte[] hash = KeyedHash.of(secret, "decoy " + mechanism.saslName() + " " + name);
    BigInteger salt =
        new BigInteger(1, hash).shiftRight(hash.length * Byte.SIZE - ScramCredentials.SALT_BITS);
    // No password is known that hashes to zeros.
    byte[] key = new byte[mechanism.bits() / Byte.SIZE];
    return new ScramCredential(
        mechanism,
        model == null ? ScramCredentials.ITERATIONS_DEFAULT : model.iterations(),
        ScramCredentials.salt(salt),
        key,
        key);
  }

  @SuppressWarnings("ReferenceEquality") // The map keeps its identity until a user changes.
  private @Nullable UserRecord oldest(Map<String, UserRecord> users) {
    Source known = source;
    if (known.users() != users) {
      known =
          new Source(
              users,
              users.values().stream()
                  .min(
                      Comparator.comparingLong(UserRecord::createdVersion)
                          .thenComparing(UserRecord::name))
                  .orElse(null));
      source = known;
    }
    return known.oldest();
  }
}
