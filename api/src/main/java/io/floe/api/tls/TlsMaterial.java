package io.floe.api.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/// The contents of [TlsFiles] at one moment. Each has its own context, which resumes no session of
/// another.
///
/// @param chain empty if this end has no certificate
/// @param authorities empty for the JDK's
/// @param trust what `context` checks the other end with
public record TlsMaterial(
    SSLContext context,
    List<X509Certificate> chain,
    List<X509Certificate> authorities,
    X509TrustManager trust) {
  public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /// A resumed session skips the check of the certificate, which may have expired since.
  private static final int RESUMPTION_SECONDS = 600;

  /// Errors: [TlsFileException].
  public static TlsMaterial load(TlsFiles files) {
    Path certificate = files.certificate();
    Path key = files.key();
    List<X509Certificate> chain = certificate == null ? List.of() : chain(certificate);
    KeyManager[] keys =
        key == null
            ? new KeyManager[0]
            : new KeyManager[] {new SingleKeyManager(Pem.key(key, chain.get(0)), chain)};
    List<X509Certificate> authorities =
        files.authorities() == null ? List.of() : Pem.certificates(files.authorities());
    try {
      X509TrustManager trust = new ExplainingTrustManager(trustManager(authorities));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {trust}, null);
      context.getServerSessionContext().setSessionTimeout(RESUMPTION_SECONDS);
      context.getClientSessionContext().setSessionTimeout(RESUMPTION_SECONDS);
      return new TlsMaterial(context, chain, authorities, trust);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("TLS cannot be set up with " + files + ": " + e, e);
    }
  }

  private static List<X509Certificate> chain(Path file) {
    List<X509Certificate> chain = Pem.certificates(file);
    for (int i = 0; i < chain.size(); i++) {
      X509Certificate each = chain.get(i);
      if (i > 0
          && !chain.get(i - 1).getIssuerX500Principal().equals(each.getSubjectX500Principal())) {
        throw new TlsFileException(
            file,
            "the chain is in the wrong order: %s did not issue %s before it; put the own certificate"
                    .formatted(TlsFailures.name(each), TlsFailures.name(chain.get(i - 1)))
                + " first, and each issuer after what it issued");
      }
      String problem = TlsFailures.validityProblem(each);
      if (problem != null) {
        throw new TlsFileException(
            file, "the certificate " + TlsFailures.name(each) + " " + problem);
      }
    }
    return chain;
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
