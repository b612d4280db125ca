package io.floe.security.authentication;

import static com.ongres.scram.common.ScramMechanism.SCRAM_SHA_256;
import static com.ongres.scram.common.ScramMechanism.SCRAM_SHA_512;

import com.ongres.scram.common.ScramFunctions;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// Derives the verifiers of a password (RFC 5802).
///
/// Like Kafka, and unlike the RFC, it hashes the password's UTF-8 bytes without SASLprep. Otherwise
/// Kafka's clients could not log in with some non-ASCII passwords.
public final class ScramCredentials {
  /// What `kafka-configs` uses. Clients compute as many at each connection.
  public static final int ITERATIONS_DEFAULT = 4096;

  static final int SALT_BITS = 130;

  private static final SecureRandom RANDOM = new SecureRandom();

  private ScramCredentials() {}

  /// One credential for each mechanism, with the default number of iterations.
  public static List<ScramCredential> all(String password) {
    return Arrays.stream(ScramMechanism.values()).map(each -> of(each, password)).toList();
  }

  /// As [#of(ScramMechanism, String, int)], with [#ITERATIONS_DEFAULT].
  public static ScramCredential of(ScramMechanism mechanism, String password) {
    return of(mechanism, password, ITERATIONS_DEFAULT);
  }

  /// A credential with a new random salt.
  ///
  /// Errors: `IllegalArgumentException` for an empty password, or iterations outside Kafka's
  /// limits.
  public static ScramCredential of(ScramMechanism mechanism, String password, int iterations) {
    if (password.isEmpty()) {
      throw new IllegalArgumentException("the password is empty");
    }
    if (iterations < ScramCredential.ITERATIONS_MIN
        || iterations > ScramCredential.ITERATIONS_MAX) {
      throw new IllegalArgumentException(
          "iterations is %d, but must be between %d and %d"
              .formatted(
                  iterations, ScramCredential.ITERATIONS_MIN, ScramCredential.ITERATIONS_MAX));
    }
    byte[] salt = salt(new BigInteger(SALT_BITS, RANDOM));
    return ofSalted(
        mechanism, saltedPassword(mechanism, password, salt, iterations), salt, iterations);
  }

  /// A credential from a password that a client has salted, as in `AlterUserScramCredentials`.
  ///
  /// Errors: `IllegalArgumentException` if `saltedPassword` is empty.
  public static ScramCredential ofSalted(
      ScramMechanism mechanism, byte[] saltedPassword, byte[] salt, int iterations) {
    var functions =
        switch (mechanism) {
          case SHA_256 -> SCRAM_SHA_256;
          case SHA_512 -> SCRAM_SHA_512;
        };
    return new ScramCredential(
        mechanism,
        iterations,
        salt.clone(),
        ScramFunctions.storedKey(functions, ScramFunctions.clientKey(functions, saltedPassword)),
        ScramFunctions.serverKey(functions, saltedPassword));
  }

  /// The RFC's `SaltedPassword`, from which a client computes its proof.
  public static byte[] saltedPassword(
      ScramMechanism mechanism, String password, byte[] salt, int iterations) {
    PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, iterations, mechanism.bits());
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + mechanism.bits())
          .generateSecret(spec)
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot compute " + mechanism.saslName(), e);
    } finally {
      spec.clearPassword();
    }
  }

  /// Compares in constant time.
  static boolean verifies(ScramCredential credential, String password) {
    ScramMechanism mechanism = credential.mechanism();
    byte[] salted = saltedPassword(mechanism, password, credential.salt(), credential.iterations());
    return MessageDigest.isEqual(
        ofSalted(mechanism, salted, credential.salt(), credential.iterations()).storedKey(),
        credential.storedKey());
  }

  /// A salt in the form that Kafka's tools use. Salts are public, so one form for all of them keeps
  /// a decoy from standing out.
  static byte[] salt(BigInteger random) {
    return random.toString(Character.MAX_RADIX).getBytes(StandardCharsets.US_ASCII);
  }
}
