package io.floe.server.listener;

import static com.ongres.scram.common.ScramMechanism.SCRAM_SHA_256;
import static com.ongres.scram.common.ScramMechanism.SCRAM_SHA_512;

import com.ongres.scram.common.ScramFunctions;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator;
import io.floe.api.security.Authenticator.ScramChallenge;
import io.floe.api.security.Login;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The server's side of one SCRAM exchange (RFC 5802), without channel binding, authorization
/// identities or extensions. As in Kafka, names are not normalized.
final class ScramServer {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int NONCE_LENGTH = 24;
  private static final Pattern CLIENT_FIRST =
      Pattern.compile("n,,(n=([^,]{1,4096}),r=([!-+\\--~]{1,256}))");

  /// `biws` is the header `n,,` in Base64.
  private static final Pattern CLIENT_FINAL = Pattern.compile("(c=biws,r=([^,]+)),p=([^,]+)");

  private final String user;
  private final String clientFirstBare;
  private final String nonce;
  private final ScramChallenge challenge;

  ScramServer(Authenticator authenticator, ScramMechanism mechanism, String clientFirst)
      throws AuthenticationException {
    Matcher first = match(CLIENT_FIRST, clientFirst);
    this.clientFirstBare = first.group(1);
    this.user = first.group(2).replace("=2C", ",").replace("=3D", "=");
    this.nonce = first.group(3) + ScramFunctions.nonce(NONCE_LENGTH, RANDOM);
    this.challenge = authenticator.scram(user, mechanism);
  }

  private static Matcher match(Pattern pattern, String message) throws AuthenticationException {
    Matcher matcher = pattern.matcher(message);
    if (!matcher.matches()) {
      throw malformed();
    }
    return matcher;
  }

  private static AuthenticationException malformed() {
    return new AuthenticationException("a SCRAM message is malformed");
  }

  /// The name that the client claims.
  String user() {
    return user;
  }

  /// Valid once [#serverFinal] has returned.
  Login login() {
    return challenge.login();
  }

  String serverFirst() {
    ScramCredential credential = challenge.credential();
    return "r=" + nonce + ",s=" + base64(credential.salt()) + ",i=" + credential.iterations();
  }

  /// Verifies the client's proof, and returns the server's.
  String serverFinal(String clientFinal) throws AuthenticationException {
    Matcher last = match(CLIENT_FINAL, clientFinal);
    ScramCredential credential = challenge.credential();
    byte[] proof;
    try {
      proof = Base64.getDecoder().decode(last.group(3));
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
    if (!last.group(2).equals(nonce) || proof.length != credential.storedKey().length) {
      throw malformed();
    }
    var hash =
        switch (credential.mechanism()) {
          case SHA_256 -> SCRAM_SHA_256;
          case SHA_512 -> SCRAM_SHA_512;
        };
    String transcript = clientFirstBare + "," + serverFirst() + "," + last.group(1);
    if (!ScramFunctions.verifyClientProof(hash, proof, credential.storedKey(), transcript)) {
      throw new AuthenticationException(
          "the user name or the password is wrong for " + credential.mechanism().saslName());
    }
    return "v=" + base64(ScramFunctions.serverSignature(hash, credential.serverKey(), transcript));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
