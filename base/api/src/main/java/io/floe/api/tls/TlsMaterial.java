package io.floe.api.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// The contents of [TlsFiles] at one moment. Each has its own context, which resumes no session of
/// another.
///
/// A certificate that had already expired when it was loaded causes a warning. It counts as a first
/// expiry only if its file has no other, so that it does not hide those that are still in use, or
/// if peers need it.
///
/// @param chain empty if this end has no certificate
/// @param authorities empty for the JDK's
/// @param trust what `context` checks the other end with
/// @param chainExpiry the first in `chain`; null if that is empty
/// @param authoritiesExpiry the first in `authorities`; null if that is empty
/// @param warnings about certificates that are not needed or outside their dates
public record TlsMaterial(
    SSLContext context,
    List<X509Certificate> chain,
    List<X509Certificate> authorities,
    X509TrustManager trust,
    @Nullable Instant chainExpiry,
    @Nullable Instant authoritiesExpiry,
    List<String> warnings) {
  public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /// A resumed session skips the check of the certificate, which may have expired since.
  private static final int RESUMPTION_SECONDS = 600;

  /// Errors: [TlsFileException].
  public static TlsMaterial load(TlsFiles files) {
    Path certificate = files.certificate();
    Path key = files.key();
    List<String> warnings = new ArrayList<>();
    List<X509Certificate> chain =
        certificate == null ? List.of() : CertificateChain.read(certificate, warnings::add);
    KeyManager[] keys =
        key == null
            ? new KeyManager[0]
            : new KeyManager[] {
              new SingleKeyManager(Pem.key(key, files.keyPassword(), chain.get(0)), chain)
            };
    List<X509Certificate> authorities =
        files.authorities() == null ? List.of() : authorities(files.authorities(), warnings);
    try {
      X509TrustManager trust = new ExplainingTrustManager(trustManager(authorities));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {trust}, null);
      context.getServerSessionContext().setSessionTimeout(RESUMPTION_SECONDS);
      context.getClientSessionContext().setSessionTimeout(RESUMPTION_SECONDS);
      return new TlsMaterial(
          context,
          chain,
          authorities,
          trust,
          firstExpiry(chain, each -> !isExpired(each) || isIssuingCa(each)),
          firstExpiry(authorities, each -> !isExpired(each)),
          List.copyOf(warnings));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("TLS cannot be set up with " + files + ": " + e, e);
    }
  }

  private static List<X509Certificate> authorities(Path file, List<String> warnings) {
    List<X509Certificate> authorities = Pem.certificates(file);
    for (X509Certificate each : authorities) {
      if (isExpired(each)) {
        warnings.add(
            "%s: the CA %s %s"
                .formatted(file, TlsFailures.name(each), TlsFailures.validityProblem(each)));
      }
    }
    return authorities;
  }

  private static @Nullable Instant firstExpiry(
      List<X509Certificate> certificates, Predicate<X509Certificate> isInUse) {
    List<X509Certificate> used = certificates.stream().filter(isInUse).toList();
    return (used.isEmpty() ? certificates : used)
        .stream().map(each -> each.getNotAfter().toInstant()).min(Instant::compareTo).orElse(null);
  }

  /// A CA with a path length of 0 may issue no other CA. It is therefore an intermediate that peers
  /// need, and not the cross-certificate of a root that they trust.
  private static boolean isIssuingCa(X509Certificate certificate) {
    return certificate.getBasicConstraints() == 0;
  }

  private static boolean isExpired(X509Certificate certificate) {
    return Instant.now().isAfter(certificate.getNotAfter().toInstant());
  }

  private static X509ExtendedTrustManager trustManager(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore trusted = KeyStore.getInstance("JKS");
    trusted.load(null, null);
    for (X509Certificate authority : authorities) {
      trusted.setCertificateEntry("ca-" + trusted.size(), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(authorities.isEmpty() ? null : trusted);
    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }
}
