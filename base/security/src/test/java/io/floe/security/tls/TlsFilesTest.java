package io.floe.security.tls;

import static io.floe.security.tls.TestCertificate.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.tls.Pem;
import io.floe.api.tls.TlsFileException;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import java.nio.file.Path;
import org.assertj.core.api.AbstractThrowableAssert;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsFilesTest {
  @TempDir Path directory;

  private final TestCertificate root = TestCertificate.root("root");
  private final TestCertificate leaf = root.issue("leaf");

  TlsFilesTest() throws Exception {}

  private AbstractThrowableAssert<?, ?> refuses(String chain, String key) throws Exception {
    TlsFiles files = new TlsFiles(file(directory, chain), file(directory, key), null);
    return assertThatThrownBy(() -> TlsMaterial.load(files))
        .isInstanceOf(TlsFileException.class)
        .hasMessageStartingWith(directory.toString())
        .hasMessageNotContaining(leaf.keyPem().lines().toList().get(1));
  }

  @Test
  void readsAKeyAndAChainFromOneFileWithOtherText() throws Exception {
    Path all =
        file(directory, "Bag Attributes\n" + leaf.keyPem() + leaf.pem() + "# x\n" + root.pem());

    assertThat(TlsMaterial.load(new TlsFiles(all, all, all)).chain())
        .containsExactly(leaf.certificate(), root.certificate());
  }

  @Test
  void namesAFileThatCannotBeRead() throws Exception {
    assertThatThrownBy(() -> Pem.certificates(directory.resolve("absent")))
        .hasMessage(directory.resolve("absent") + ": there is no such file");
    assertThatThrownBy(() -> Pem.certificates(directory)).hasMessageContaining("cannot be read");
    refuses("x".repeat((4 << 20) + 1), leaf.keyPem()).hasMessageContaining("larger than 4 MiB");
  }

  @Test
  void refusesDamagedFiles() throws Exception {
    refuses(leaf.keyPem(), leaf.keyPem()).hasMessageContaining("-----BEGIN CERTIFICATE-----");
    refuses(leaf.pem(), leaf.pem()).hasMessageContaining("-----BEGIN PRIVATE KEY-----");
    refuses(leaf.pem() + root.pem().substring(0, 99), leaf.keyPem())
        .hasMessageContaining("cut off");
    refuses(leaf.pem().replaceFirst("MII", "M?I"), leaf.keyPem()).hasMessageContaining("Base64");
    refuses(TestCertificate.block("CERTIFICATE", new byte[9]), leaf.keyPem())
        .hasMessageContaining("certificate 1 is malformed");
    refuses(leaf.pem(), leaf.keyPem() + root.keyPem()).hasMessageContaining("has 2 private keys");
  }

  @Test
  void refusesAKeyOfAnotherCertificate() throws Exception {
    String message = "the key does not match its certificate \"CN=leaf\"";
    refuses(leaf.pem(), root.keyPem()).hasMessageContaining(message);
    refuses(leaf.pem(), TestCertificate.create(root, "other", "Ed25519", -1, 1).keyPem())
        .hasMessageContaining(message);
  }

  private TlsMaterial load(String chain, TestCertificate own) throws Exception {
    return TlsMaterial.load(
        new TlsFiles(file(directory, chain), file(directory, own.keyPem()), null));
  }

  @Test
  void anExpiredIssuerIsSentWithAWarningAndIsNotTheFirstExpiry() throws Exception {
    TestCertificate cross =
        TestCertificate.create(TestCertificate.root("old"), "root", "EC", -9, -1);
    TlsMaterial material = load(leaf.pem() + cross.pem(), leaf);

    assertThat(material.chain()).containsExactly(leaf.certificate(), cross.certificate());
    assertThat(material.warnings()).singleElement().asString().contains("\"CN=root\" expired at");
    assertThat(material.chainExpiry()).isEqualTo(leaf.certificate().getNotAfter().toInstant());
  }

  @Test
  void anExpiredIssuingCaIsTheFirstExpiryUnlessTheFileHasItsRenewal() throws Exception {
    BasicConstraints issuing = new BasicConstraints(0);
    TestCertificate expired = TestCertificate.create(root, "issuer", "EC", -9, -1, issuing);
    TestCertificate renewed = TestCertificate.create(root, "issuer", "EC", -1, 2, issuing);
    TestCertificate own = renewed.issue("own");

    assertThat(load(own.pem() + expired.pem(), own).chainExpiry())
        .isEqualTo(expired.certificate().getNotAfter().toInstant());
    assertThat(load(own.pem() + expired.pem() + renewed.pem(), own).chainExpiry())
        .isEqualTo(own.certificate().getNotAfter().toInstant());
  }

  @Test
  void ordersTheIssuersAndLeavesOutWhatTheChainDoesNotNeed() throws Exception {
    TestCertificate issuer = root.issue("issuer");
    TestCertificate replaced = TestCertificate.create(root, "issuer", "EC", -9, -1);
    TestCertificate own = issuer.issue("own");
    TlsMaterial material =
        load(own.pem() + own.pem() + root.pem() + replaced.pem() + leaf.pem() + issuer.pem(), own);

    assertThat(material.chain())
        .containsExactly(own.certificate(), issuer.certificate(), root.certificate());
    assertThat(material.warnings()).hasSize(2).allMatch(each -> each.contains("is not sent"));
    assertThat(load(own.pem() + issuer.pem(), own).warnings()).isEmpty();
  }

  @Test
  void anExpiredCaIsTheFirstExpiryOnlyIfNoOtherIsLeft() throws Exception {
    TestCertificate old = TestCertificate.create(null, "old", "EC", -9, -1);
    TlsMaterial bundle =
        TlsMaterial.load(new TlsFiles(null, null, file(directory, old.pem() + root.pem())));

    assertThat(bundle.authoritiesExpiry()).isEqualTo(root.certificate().getNotAfter().toInstant());
    assertThat(bundle.warnings()).singleElement().asString().contains("\"CN=old\" expired at");
    assertThat(
            TlsMaterial.load(new TlsFiles(null, null, file(directory, old.pem())))
                .authoritiesExpiry())
        .isEqualTo(old.certificate().getNotAfter().toInstant());
  }

  @Test
  void refusesAChainInTheWrongOrder() throws Exception {
    refuses(root.pem() + leaf.pem(), leaf.keyPem()).hasMessageContaining("wrong order");
  }

  @Test
  void refusesAnOwnCertificateOutsideItsDates() throws Exception {
    TestCertificate expired = TestCertificate.create(root, "old", "EC", -2, -1);
    TestCertificate early = TestCertificate.create(root, "new", "EC", 1, 2);

    refuses(expired.pem(), expired.keyPem()).hasMessageContaining("\"CN=old\" expired at 2");
    refuses(early.pem(), early.keyPem()).hasMessageContaining("is not valid before 2");
  }
}
