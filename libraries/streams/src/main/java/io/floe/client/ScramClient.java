package io.floe.client;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.ServerFinalMessage;
import com.ongres.scram.common.ServerFirstMessage;
import com.ongres.scram.common.exception.ScramParseException;
import io.floe.model.security.ScramCredential;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Objects;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// The client's side of one SCRAM exchange (RFC 5802). The library's own client always normalizes
/// names and passwords, whereas Kafka, and therefore Floe, takes them as they are.
///
/// Errors: `GeneralSecurityException` for a node that breaks the protocol.
final class ScramClient {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int NONCE_LENGTH = 24;

  private final Credentials.Password login;
  private final ScramMechanism hash;
  private final String nonce = ScramFunctions.nonce(NONCE_LENGTH, RANDOM);
  private byte[] serverKey = {};
  private String transcript = "";

  ScramClient(Credentials.Password login) {
    this.login = login;
    this.hash = Objects.requireNonNull(ScramMechanism.byName(login.mechanism()));
  }

  String clientFirst() {
    return "n,," + clientFirstBare();
  }

  private String clientFirstBare() {
    return "n=" + login.user().replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
  }

  String clientFinal(String serverFirst) throws GeneralSecurityException {
    ServerFirstMessage challenge;
    byte[] salted;
    try {
      challenge = ServerFirstMessage.parseFrom(serverFirst, nonce);
      salted =
          salted(Base64.getDecoder().decode(challenge.getSalt()), challenge.getIterationCount());
    } catch (ScramParseException | IllegalArgumentException e) {
      throw new GeneralSecurityException("the node's SCRAM challenge is malformed", e);
    }
    String withoutProof = "c=biws,r=" + challenge.getNonce();
    transcript = clientFirstBare() + "," + serverFirst + "," + withoutProof;
    serverKey = ScramFunctions.serverKey(hash, salted);
    byte[] clientKey = ScramFunctions.clientKey(hash, salted);
    byte[] signature =
        ScramFunctions.clientSignature(hash, ScramFunctions.storedKey(hash, clientKey), transcript);
    return withoutProof
        + ",p="
        + Base64.getEncoder().encodeToString(ScramFunctions.clientProof(clientKey, signature));
  }

  private byte[] salted(byte[] salt, int iterations) throws GeneralSecurityException {
    // Few iterations would make the password cheap to guess for whoever poses as a node.
    if (iterations < ScramCredential.ITERATIONS_MIN
        || iterations > ScramCredential.ITERATIONS_MAX) {
      throw new GeneralSecurityException(
          "the node asks for %d SCRAM iterations, must be %d to %d"
              .formatted(
                  iterations, ScramCredential.ITERATIONS_MIN, ScramCredential.ITERATIONS_MAX));
    }
    int bits = hash == ScramMechanism.SCRAM_SHA_256 ? 256 : 512;
    return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
        .generateSecret(new PBEKeySpec(login.password().toCharArray(), salt, iterations, bits))
        .getEncoded();
  }

  /// Verifies that the node knows the user's credential.
  void verify(String serverFinal) throws GeneralSecurityException {
    byte[] signature;
    try {
      signature = ServerFinalMessage.parseFrom(serverFinal).getVerifier();
    } catch (ScramParseException | IllegalArgumentException e) {
      throw new GeneralSecurityException("the node's SCRAM proof is malformed", e);
    }
    if (signature == null
        || !ScramFunctions.verifyServerSignature(hash, serverKey, transcript, signature)) {
      throw new GeneralSecurityException("the node's SCRAM proof is wrong");
    }
  }
}
