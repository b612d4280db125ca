package io.floe.api.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The PEM files of one end of TLS connections.
///
/// @param certificate this end's chain, leaf first; null, like `key`, if it has none
/// @param key unencrypted PKCS#8
/// @param authorities the CAs that the other end's certificate must come from; null for the JDK's
public record TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) {
  public TlsFiles {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException(
          "a certificate file and a key file must be given together");
    }
  }
}
