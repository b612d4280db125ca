package io.floe.security.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// A certificate for `localhost` with any type of key and any dates. Each can issue others.
public record TestCertificate(X509Certificate certificate, KeyPair keys) {
  public static TestCertificate root(String name) throws Exception {
    return create(null, name, "EC", -1, 2);
  }

  public TestCertificate issue(String name) throws Exception {
    return create(this, name, "EC", -1, 1);
  }

  /// @param fromDays and `toDays` are relative to now
  static TestCertificate create(
      @Nullable TestCertificate issuer, String name, String keyType, int fromDays, int toDays)
      throws Exception {
    return create(issuer, name, keyType, fromDays, toDays, new BasicConstraints(true));
  }

  static TestCertificate create(
      @Nullable TestCertificate issuer,
      String name,
      String keyType,
      int fromDays,
      int toDays,
      BasicConstraints constraints)
      throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(keyType);
    if (!keyType.equals("Ed25519")) {
      generator.initialize(keyType.equals("RSA") ? 2048 : 256);
    }
    KeyPair keys = generator.generateKeyPair();
    X500Name subject = new X500Name("CN=" + name);
    var builder =
        new JcaX509v3CertificateBuilder(
                issuer == null
                    ? subject
                    : X500Name.getInstance(
                        issuer.certificate.getSubjectX500Principal().getEncoded()),
                BigInteger.valueOf(System.nanoTime()).abs(),
                Date.from(Instant.now().plus(Duration.ofDays(fromDays))),
                Date.from(Instant.now().plus(Duration.ofDays(toDays))),
                subject,
                keys.getPublic())
            .addExtension(Extension.basicConstraints, true, constraints)
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.dNSName, "localhost")));
    var signer =
        new JcaContentSignerBuilder("SHA256withECDSA")
            .build((issuer == null ? keys : issuer.keys).getPrivate());
    return new TestCertificate(
        new JcaX509CertificateConverter().getCertificate(builder.build(signer)), keys);
  }

  public String pem() throws Exception {
    return block("CERTIFICATE", certificate.getEncoded());
  }

  public String keyPem() {
    return block("PRIVATE KEY", keys.getPrivate().getEncoded());
  }

  static String block(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %1$s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der));
  }

  /// Writes a new file.
  public static Path file(Path directory, String text) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "", ".pem"), text);
  }
}
