package io.floe.client;

import io.floe.api.tls.TlsFiles;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// How a client uses TLS, for [ClientSecurity#withTls]. A node's certificate must always name the
/// host that the client connects to.
public sealed interface ClientTls {

  /// Trusts the CAs in a PEM file.
  static PemFiles trusting(Path caFile) {
    return new PemFiles(caFile, null, null);
  }

  /// Trusts the JDK's CAs.
  static PemFiles trustingJdk() {
    return new PemFiles(null, null, null);
  }

  /// Uses the application's own key and trust managers.
  static ClientTls of(SSLContext context) {
    return new Context(context);
  }

  /// PEM files, which are read again for each new connection.
  ///
  /// @param caFile null for the JDK's CAs
  /// @param certificateFile the client's chain, leaf first; null, like `keyFile`, for none
  /// @param keyFile unencrypted PKCS#8, or with `org.bouncycastle:bcpkix-jdk18on` on the class path
  ///   also PKCS#1 or SEC1
  record PemFiles(@Nullable Path caFile, @Nullable Path certificateFile, @Nullable Path keyFile)
      implements ClientTls {
    public PemFiles {
      if ((certificateFile == null) != (keyFile == null)) {
        throw new IllegalArgumentException("certificate-file and key-file must be set together");
      }
    }

    /// The same CAs, with a certificate to log in with.
    public PemFiles withCertificate(Path certificateFile, Path keyFile) {
      return new PemFiles(caFile, certificateFile, keyFile);
    }

    /// These files, with an encrypted key. They are read now, and again for each new connection.
    /// Needs `org.bouncycastle:bcpkix-jdk18on` on the class path.
    ///
    /// Errors: `IllegalArgumentException` if there is no key, or a file is invalid.
    ///
    /// @param passwordFile its first line is the password
    public ClientTls withKeyPassword(Path passwordFile) {
      return new Context(
          FileContexts.asContext(new TlsFiles(certificateFile, keyFile, caFile, passwordFile)));
    }
  }

  /// An initialized context.
  record Context(SSLContext context) implements ClientTls {}
}
