package io.floe.api.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads PEM files. Errors: [TlsFileException].
public final class Pem {
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  private Pem() {}

  /// The certificates of a file, in order; at least one.
  public static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> found = new ArrayList<>();
    for (byte[] der : blocks(file, "CERTIFICATE")) {
      try {
        found.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(der)));
      } catch (CertificateException e) {
        throw new TlsFileException(file, "a certificate is malformed: " + e.getMessage());
      }
    }
    return found;
  }

  /// The private key of a file, which must belong to `certificate`.
  public static PrivateKey key(Path file, X509Certificate certificate) {
    try {
      return KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(blocks(file, "PRIVATE KEY").get(0)));
    } catch (GeneralSecurityException e) {
      throw new TlsFileException(file, "the key does not match its certificate");
    }
  }

  private static List<byte[]> blocks(Path file, String label) {
    List<byte[]> found = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      Matcher block =
          BLOCK.matcher(new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1));
      while (block.find()) {
        if (block.group(1).equals(label)) {
          found.add(Base64.getMimeDecoder().decode(block.group(2)));
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new TlsFileException(file, "cannot be read: " + e);
    }
    if (found.isEmpty()) {
      throw new TlsFileException(file, "has no PEM block " + label);
    }
    return found;
  }
}
