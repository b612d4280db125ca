package io.floe.api.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The PEM files of one end of TLS connections.
///
/// @param certificate this end's chain, leaf first; null, like `key`, if it has none
/// @param key in a format that [Pem#key] reads
/// @param authorities the CAs that the other end's certificate must come from; null for the JDK's
/// @param keyPassword a file whose first line decrypts `key`; null if there is none
public record TlsFiles(
    @Nullable Path certificate,
    @Nullable Path key,
    @Nullable Path authorities,
    @Nullable Path keyPassword) {
  public TlsFiles {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException(
          "a certificate file and a key file must be given together");
    }
    if (keyPassword != null && key == null) {
      throw new IllegalArgumentException("a key password file needs a key file");
    }
  }

  /// Without a password.
  public TlsFiles(@Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) {
    this(certificate, key, authorities, null);
  }

  /// The same certificate and key, with other CAs.
  public TlsFiles trusting(@Nullable Path otherAuthorities) {
    return new TlsFiles(certificate, key, otherAuthorities, keyPassword);
  }

  /// The files that are set.
  public List<Path> all() {
    return Stream.of(certificate, key, authorities, keyPassword).filter(Objects::nonNull).toList();
  }
}
