package io.floe.api.tls;

import io.floe.model.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads PEM files. Text between the blocks is skipped, so one file may hold a key and its chain.
///
/// Errors: [TlsFileException], which never quotes a file's contents.
public final class Pem {
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String KEY = "PRIVATE KEY";
  private static final List<String> CONVERTED_KEYS =
      List.of("RSA " + KEY, "EC " + KEY, "ENCRYPTED " + KEY);

  private record Block(String label, String body) {
    /// Without indentation, as a key has it that was copied from a YAML file.
    String text() {
      return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
          .formatted(label, body.strip().replaceAll("(?m)^[ \t]+", ""));
    }
  }

  private Pem() {}

  /// The certificates of a file, in order; at least one.
  public static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> found = new ArrayList<>();
    for (Block block : blocks(file, CERTIFICATE)) {
      try {
        found.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(decode(file, block))));
      } catch (CertificateException e) {
        throw new TlsFileException(file, "certificate " + (found.size() + 1) + " is malformed");
      }
    }
    return List.copyOf(found);
  }

  /// The private key of a file, which must belong to `certificate`. It is PKCS#8, PKCS#1 or SEC1,
  /// and may be encrypted. All but unencrypted PKCS#8 need Bouncy Castle on the class path.
  ///
  /// @param passwordFile its first line decrypts the key; null if there is none
  public static PrivateKey key(
      Path file, @Nullable Path passwordFile, X509Certificate certificate) {
    byte[] pkcs8 = pkcs8(file, passwordFile);
    PublicKey own = certificate.getPublicKey();
    String signature =
        switch (own.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
          default ->
              throw new TlsFileException(
                  file,
                  "its certificate has a key of type %s; use RSA, EC or Ed25519"
                      .formatted(own.getAlgorithm()));
        };
    try {
      PrivateKey key =
          KeyFactory.getInstance(own.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      if (isPair(key, own, signature)) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw mismatch(file, certificate, "; it is no valid " + own.getAlgorithm() + " key for it");
    }
    throw mismatch(file, certificate, "");
  }

  private static TlsFileException mismatch(Path file, X509Certificate certificate, String detail) {
    return new TlsFileException(
        file, "the key does not match its certificate " + TlsFailures.name(certificate) + detail);
  }

  private static byte[] pkcs8(Path file, @Nullable Path passwordFile) {
    List<Block> blocks = blocks(file, KEY);
    if (blocks.size() > 1) {
      throw new TlsFileException(file, "has " + blocks.size() + " private keys, but must have one");
    }
    // Also for an unencrypted key, so that a wrong path shows before the key is replaced.
    byte[] password = passwordFile == null ? null : read(passwordFile);
    Block block = blocks.get(0);
    if (block.label().equals(KEY)) {
      return decode(file, block);
    }
    if (!CONVERTED_KEYS.contains(block.label())) {
      throw new TlsFileException(
          file, "the key is a block " + block.label() + ", but must be PKCS#8, PKCS#1 or SEC1");
    }
    try {
      return convert(file, block, password);
    } catch (NoClassDefFoundError e) {
      throw new TlsFileException(
          file,
          "reading a block %s needs org.bouncycastle:bcpkix-jdk18on on the class path; add it, or"
                  .formatted(block.label())
              + " convert the key with: openssl pkcs8 -topk8 -nocrypt -in "
              + file
              + " -out NEW-FILE");
    }
  }

  /// OpenSSL takes a byte order mark for a part of the password, so the bytes are tried first.
  private static byte[] convert(Path file, Block block, byte @Nullable [] passwordFile) {
    if (passwordFile == null) {
      return KeyConversion.toPkcs8(file, block.text(), null);
    }
    byte[] raw = firstLine(passwordFile);
    try {
      return KeyConversion.toPkcs8(file, block.text(), raw);
    } catch (TlsFileException e) {
      String text = new String(passwordFile, TextEncoding.detect(passwordFile).charset());
      byte[] decoded = firstLine(text.replace("\ufeff", "").getBytes(StandardCharsets.UTF_8));
      if (Arrays.equals(decoded, raw)) {
        throw e;
      }
      return KeyConversion.toPkcs8(file, block.text(), decoded);
    }
  }

  private static byte[] firstLine(byte[] bytes) {
    int end = 0;
    while (end < bytes.length && bytes[end] != '\n' && bytes[end] != '\r') {
      end++;
    }
    return Arrays.copyOf(bytes, end);
  }

  private static boolean isPair(PrivateKey key, PublicKey own, String algorithm)
      throws GeneralSecurityException {
    byte[] text = KEY.getBytes(StandardCharsets.US_ASCII);
    Signature signer = Signature.getInstance(algorithm);
    signer.initSign(key);
    signer.update(text);
    Signature verifier = Signature.getInstance(algorithm);
    verifier.initVerify(own);
    verifier.update(text);
    return verifier.verify(signer.sign());
  }

  /// The bytes of a file with certificates or keys.
  public static byte[] read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new TlsFileException(file, "is larger than " + (FILE_BYTES_MAX >> 20) + " MiB");
      }
      return bytes;
    } catch (NoSuchFileException e) {
      throw new TlsFileException(file, "there is no such file");
    } catch (AccessDeniedException e) {
      throw new TlsFileException(
          file, "the user " + System.getProperty("user.name") + " has no permission to read it");
    } catch (IOException e) {
      throw new TlsFileException(file, "cannot be read: " + e.getMessage());
    }
  }

  /// The blocks whose label ends with `kind`; at least one.
  private static List<Block> blocks(Path file, String kind) {
    byte[] bytes = read(file);
    String text = new String(bytes, TextEncoding.detect(bytes).charset());
    List<Block> found = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    int position = 0;
    while (begin.find(position)) {
      String label = begin.group(1);
      position = text.indexOf("-----END " + label + "-----", begin.end());
      if (position < 0) {
        throw new TlsFileException(file, "is cut off: a PEM block " + label + " has no end");
      }
      if (label.endsWith(kind)) {
        found.add(new Block(label, text.substring(begin.end(), position)));
      }
    }
    if (found.isEmpty()) {
      throw new TlsFileException(
          file, "has no PEM block that begins with -----BEGIN " + kind + "-----");
    }
    return found;
  }

  private static byte[] decode(Path file, Block block) {
    try {
      return Base64.getDecoder().decode(block.body().replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new TlsFileException(file, "a PEM block " + block.label() + " is not valid Base64");
    }
  }
}
