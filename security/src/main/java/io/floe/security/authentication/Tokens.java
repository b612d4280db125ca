package io.floe.security.authentication;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.floe.api.security.AuthenticationException;
import io.floe.security.settings.SecuritySettings;
import java.text.ParseException;
import java.time.Instant;
import java.util.List;

/// Verifies JSON Web Tokens. The keys come only from the configured JWKS, never from a token's
/// header. A refusal names its cause, and quotes nothing that the issuer did not sign.
///
/// Thread-safety: any thread.
final class Tokens implements AutoCloseable {
  static final int LENGTH_MAX = 64 * 1024;

  /// With a symmetric algorithm, whoever can verify a token can also make one.
  private static final List<JWSAlgorithm> ALGORITHMS =
      List.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  /// @param expiresAtMillis includes the allowed clock skew
  record Verified(String name, long expiresAtMillis) {}

  private final SecuritySettings.OAuth settings;
  private final IssuerKeys keys;

  Tokens(SecuritySettings.OAuth settings) {
    this.settings = settings;
    this.keys = IssuerKeys.start(settings);
  }

  Verified verify(String token, Instant now) throws AuthenticationException {
    SignedJWT jwt = parse(token);
    verifySignature(jwt);
    try {
      return verifyClaims(jwt.getJWTClaimsSet(), now);
    } catch (ParseException e) {
      throw refused("has malformed claims");
    }
  }

  private static SignedJWT parse(String token) throws AuthenticationException {
    if (token.length() > LENGTH_MAX) {
      throw refused("is longer than " + LENGTH_MAX + " characters");
    }
    JWT jwt;
    try {
      jwt = JWTParser.parse(token);
    } catch (ParseException | RuntimeException e) {
      // Nimbus throws unchecked exceptions for some headers, and its messages quote the token.
      throw refused("is not a JSON Web Token");
    }
    if (jwt instanceof SignedJWT signed) {
      return signed;
    }
    throw refused(jwt instanceof PlainJWT ? "is not signed" : "is encrypted instead of signed");
  }

  private void verifySignature(SignedJWT jwt) throws AuthenticationException {
    JWSHeader header = jwt.getHeader();
    if (!ALGORITHMS.contains(header.getAlgorithm())) {
      throw refused("must be signed with one of the algorithms " + ALGORITHMS);
    }
    JWKSet known = keys.current();
    if (known == null) {
      throw refused("cannot be verified, because this node has not got its issuer's keys yet");
    }
    List<JWK> candidates = known.filter(JWKMatcher.forJWSHeader(header)).getKeys();
    for (JWK key : candidates) {
      if (isSignedBy(jwt, key)) {
        return;
      }
    }
    if (candidates.isEmpty() || header.getKeyID() == null) {
      keys.refreshSoon();
    }
    throw refused(
        candidates.isEmpty()
            ? "is signed with a key that this node does not have from the issuer"
            : "has a wrong signature");
  }

  private static boolean isSignedBy(SignedJWT jwt, JWK key) {
    try {
      return key instanceof AsymmetricJWK asymmetric
          && jwt.verify(
              new DefaultJWSVerifierFactory()
                  .createJWSVerifier(jwt.getHeader(), asymmetric.toPublicKey()));
    } catch (JOSEException e) {
      return false; // The key does not suit the algorithm; another one may.
    }
  }

  private Verified verifyClaims(JWTClaimsSet claims, Instant now) throws AuthenticationException {
    if (!settings.issuer().equals(claims.getIssuer())) {
      throw refused("has the wrong issuer: \"iss\" must be " + settings.issuer());
    }
    if (!claims.getAudience().contains(settings.audience())) {
      throw refused("has the wrong audience: \"aud\" must include " + settings.audience());
    }
    if (claims.getExpirationTime() == null) {
      throw refused("has no expiry: \"exp\" is required");
    }
    Instant expiry = claims.getExpirationTime().toInstant();
    if (!expiry.isAfter(now.minus(settings.clockSkew()))) {
      throw refused("expired at " + expiry);
    }
    if (claims.getNotBeforeTime() != null) {
      Instant start = claims.getNotBeforeTime().toInstant();
      if (start.isAfter(now.plus(settings.clockSkew()))) {
        throw refused("is not valid before " + start);
      }
    }
    if (!(claims.getClaim(settings.principalClaim()) instanceof String name)) {
      throw refused("has no text claim \"" + settings.principalClaim() + "\" with the user name");
    }
    long skewMillis = settings.clockSkew().toMillis();
    return new Verified(
        name, Math.min(expiry.toEpochMilli(), Long.MAX_VALUE - skewMillis) + skewMillis);
  }

  private static AuthenticationException refused(String problem) {
    return new AuthenticationException("the token " + problem);
  }

  @Override
  public void close() {
    keys.close();
  }
}
