package io.floe.security.authentication;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.floe.api.jobs.Jobs;
import io.floe.api.security.AuthenticationException;
import io.floe.security.settings.SecuritySettings;
import java.text.ParseException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
  private final Set<String> audiences;
  private final IssuerKeys keys;

  Tokens(Jobs jobs, SecuritySettings.OAuth settings) {
    this.settings = settings;
    // The whole text counts too, because one audience may have a comma.
    this.audiences =
        Stream.concat(
                Stream.of(settings.audience()),
                Stream.of(settings.audience().split(",", -1)).map(String::strip))
            .filter(each -> !each.isEmpty())
            .collect(Collectors.toCollection(HashSet::new));
    this.keys = IssuerKeys.start(jobs, settings);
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
    List<JWK> candidates = known.getKeys().stream().filter(key -> suits(key, header)).toList();
    for (JWK key : candidates) {
      if (isSignedBy(jwt, key)) {
        return;
      }
    }
    // The issuer may also have replaced a key under the same id.
    keys.refreshSoon();
    throw refused(
        candidates.isEmpty()
            ? "is signed with a key that this node does not have from the issuer"
            : "has a wrong signature");
  }

  /// An id and an algorithm count only if both the key and the header have one. Thumbprints are
  /// optional hints on both sides, and never count: the signature decides.
  private static boolean suits(JWK key, JWSHeader header) {
    String id = header.getKeyID();
    return key.getKeyType().equals(KeyType.forAlgorithm(header.getAlgorithm()))
        && (id == null || key.getKeyID() == null || id.equals(key.getKeyID()))
        && (key.getAlgorithm() == null || key.getAlgorithm().equals(header.getAlgorithm()));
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
    verifyAudience(claims.getAudience());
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

  private void verifyAudience(List<String> audience) throws AuthenticationException {
    if (audience.isEmpty()) {
      if (!settings.allowsMissingAudience()) {
        throw refused(
            "has no audience: \"aud\" must include %s, unless".formatted(settings.audience())
                + " floe.security.oauth.allow-missing-audience is set");
      }
    } else if (audiences.isEmpty()) {
      throw refused("has an audience, but floe.security.oauth.audience names none");
    } else if (audience.stream().noneMatch(audiences::contains)) {
      throw refused("has the wrong audience: \"aud\" must include " + settings.audience());
    }
  }

  /// Whether a listener takes tokens, but the node has never had a key to verify one.
  boolean awaitsKeys() {
    return settings.isUsed() && keys.current() == null;
  }

  private static AuthenticationException refused(String problem) {
    return new AuthenticationException("the token " + problem);
  }

  @Override
  public void close() {
    keys.close();
  }
}
