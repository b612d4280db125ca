package io.floe.security.setup;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// Issues certificates with P-256 keys. It needs `bcpkix` on the class path, which a node does not.
///
/// Errors: `UncheckedIOException` for files.
public record CertificateAuthority(X509Certificate certificate, PrivateKey key) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /// A certificate is valid from this long ago, for clocks that are behind.
  private static final Duration BACKDATING = Duration.ofHours(1);

  /// X.509's limit for a common name. Clients check the alternative names instead.
  private static final int NAME_CHARS_MAX = 64;

  /// A certificate with its key.
  public record Issued(X509Certificate certificate, PrivateKey key) {
    /// Writes both as PEM files that only their owner can read.
    public void write(Path certificateFile, Path keyFile) {
      PrivateFiles.write(certificateFile, pem(certificate));
      PrivateFiles.write(keyFile, keyPem());
    }

    String keyPem() {
      return CertificateAuthority.pem("PRIVATE KEY", key.getEncoded());
    }

    /// Without the key, which some providers print.
    @Override
    public String toString() {
      return certificate.getSubjectX500Principal().getName();
    }
  }

  /// Creates a self-signed authority.
  public static CertificateAuthority create(String name, Instant expiry) {
    KeyPair keys = newKeys();
    try {
      X509v3CertificateBuilder builder =
          builder(subject(name), name, keys.getPublic(), expiry)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      return new CertificateAuthority(sign(builder, keys.getPrivate()), keys.getPrivate());
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a certificate authority", e);
    }
  }

  /// Issues a certificate for `CN=name`.
  ///
  /// @param hosts the names and IP addresses of a server; empty for a client
  /// @param isClient whether it can authenticate a client
  public Issued issue(String name, List<String> hosts, boolean isClient, Instant expiry) {
    KeyPair keys = newKeys();
    return new Issued(certify(keys.getPublic(), name, hosts, isClient, expiry), keys.getPrivate());
  }

  /// As [#issue], for a key that exists.
  X509Certificate certify(
      PublicKey subjectKey, String name, List<String> hosts, boolean isClient, Instant expiry) {
    try {
      X509v3CertificateBuilder builder =
          builder(
                  X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()),
                  name,
                  subjectKey,
                  expiry)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils()
                      .createAuthorityKeyIdentifier(certificate.getPublicKey()));
      List<KeyPurposeId> purposes = new ArrayList<>();
      if (isClient) {
        purposes.add(KeyPurposeId.id_kp_clientAuth);
      }
      if (!hosts.isEmpty()) {
        purposes.add(KeyPurposeId.id_kp_serverAuth);
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(
                hosts.stream()
                    .map(
                        host ->
                            new GeneralName(
                                Hosts.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                                host))
                    .toArray(GeneralName[]::new)));
      }
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
      return sign(builder, key);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot issue a certificate for " + name, e);
    }
  }

  boolean hasIssued(X509Certificate other) {
    return other.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
  }

  /// The authority's certificate.
  public String pem() {
    return pem(certificate);
  }

  @Override
  public String toString() {
    return certificate.getSubjectX500Principal().getName();
  }

  /// Writes the authority's certificate and key as [Issued#write] does.
  public void write(Path certificateFile, Path keyFile) {
    new Issued(certificate, key).write(certificateFile, keyFile);
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, String name, PublicKey subjectKey, Instant expiry)
      throws IOException, GeneralSecurityException {
    Instant start = Collections.min(List.of(Instant.now(), expiry)).minus(BACKDATING);
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM),
            Date.from(start),
            Date.from(expiry),
            subject(name),
            subjectKey)
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(subjectKey));
  }

  private static X500Name subject(String name) {
    return new X500NameBuilder()
        .addRDN(
            BCStyle.CN,
            new DERUTF8String(name.substring(0, Math.min(name.length(), NAME_CHARS_MAX))))
        .build();
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no P-256", e);
    }
  }

  private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey signer)
      throws GeneralSecurityException {
    try {
      return new JcaX509CertificateConverter()
          .getCertificate(
              builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer)));
    } catch (OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  static String pem(X509Certificate certificate) {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String pem(String label, byte[] der) {
    return "-----BEGIN "
        + label
        + "-----\n"
        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
        + "\n-----END "
        + label
        + "-----\n";
  }
}
