package io.floe.client;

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
  /// @param keyFile PKCS#8, PKCS#1 or SEC1. All but unencrypted PKCS#8 need
  ///   `org.bouncycastle:bcpkix-jdk18on` on the class path
  /// @param keyPasswordFile its first line decrypts `keyFile`; null for none
  record PemFiles(
      @Nullable Path caFile,
      @Nullable Path certificateFile,
      @Nullable Path keyFile,
      @Nullable Path keyPasswordFile)
      implements ClientTls {
    public PemFiles {
      if ((certificateFile == null) != (keyFile == null)) {
        throw new IllegalArgumentException("certificate-file and key-file must be set together");
      }
      if (keyPasswordFile != null && keyFile == null) {
        throw new IllegalArgumentException("key-password-file needs key-file");
      }
    }

    /// Without a password for the key.
    public PemFiles(@Nullable Path caFile, @Nullable Path certificateFile, @Nullable Path keyFile) {
      this(caFile, certificateFile, keyFile, null);
    }

    /// The same CAs, with a certificate to log in with.
    public PemFiles withCertificate(Path certificateFile, Path keyFile) {
      return new PemFiles(caFile, certificateFile, keyFile);
    }

    /// The same CAs, with a certificate whose key is encrypted.
    public PemFiles withCertificate(Path certificateFile, Path keyFile, Path keyPasswordFile) {
      return new PemFiles(caFile, certificateFile, keyFile, keyPasswordFile);
    }
  }

  /// An initialized context.
  record Context(SSLContext context) implements ClientTls {}
}
