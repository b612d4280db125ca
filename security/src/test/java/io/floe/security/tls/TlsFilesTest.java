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

  @Test
  void saysHowToConvertOtherKeyFormats() throws Exception {
    String[][] formats = {
      {leaf.keyPem().replace("PRIVATE", "RSA PRIVATE"), "PKCS#1"},
      {leaf.keyPem().replace("PRIVATE", "EC PRIVATE"), "SEC1"},
      {leaf.keyPem().replace("PRIVATE", "ENCRYPTED PRIVATE"), "is encrypted"},
      {
        leaf.keyPem()
            .replace("PRIVATE", "RSA PRIVATE")
            .replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n"),
        "is encrypted"
      }
    };
    for (String[] format : formats) {
      refuses(leaf.pem(), format[0])
          .hasMessageContaining(format[1])
          .hasMessageContaining("openssl pkcs8 -topk8 -nocrypt -in " + directory);
    }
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
