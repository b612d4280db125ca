package io.floe.api.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// The contents of [TlsFiles] at one moment.
///
/// @param chain empty if this end has no certificate
/// @param authorities empty for the JDK's
public record TlsMaterial(
    SSLContext context, List<X509Certificate> chain, List<X509Certificate> authorities) {
  public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  /// Errors: [TlsFileException].
  public static TlsMaterial load(TlsFiles files) {
    Path certificate = files.certificate();
    Path key = files.key();
    List<X509Certificate> chain = certificate == null ? List.of() : Pem.certificates(certificate);
    List<X509Certificate> authorities =
        files.authorities() == null ? List.of() : Pem.certificates(files.authorities());
    try {
      char[] noPassword = {};
      KeyStore own = emptyStore();
      if (key != null) {
        own.setKeyEntry(
            "own", Pem.key(key, chain.get(0)), noPassword, chain.toArray(X509Certificate[]::new));
      }
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, noPassword);
      KeyStore trusted = emptyStore();
      for (X509Certificate authority : authorities) {
        trusted.setCertificateEntry("ca-" + trusted.size(), authority);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities.isEmpty() ? null : trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return new TlsMaterial(context, chain, authorities);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("TLS cannot be set up with " + files + ": " + e, e);
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }
}
