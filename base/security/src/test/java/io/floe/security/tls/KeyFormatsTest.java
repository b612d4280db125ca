package io.floe.security.tls;

import static io.floe.security.tls.TestCertificate.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import io.floe.api.tls.Pem;
import io.floe.api.tls.TlsFileException;
import io.floe.api.tls.TlsFiles;
import io.floe.model.TextEncoding;
import io.floe.security.setup.PrivateFiles;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Private keys as OpenSSL writes them.
final class KeyFormatsTest {
  private static final String PASSWORD = "grüne Kessel ☃";

  @TempDir static Path directory;

  private static TestCertificate ec;
  private static TestCertificate rsa;
  private static TestCertificate ed25519;
  private static Path password;

  @BeforeAll
  static void createKeys() throws Exception {
    ec = TestCertificate.root("ec");
    rsa = TestCertificate.create(ec, "rsa", "RSA", -1, 1);
    ed25519 = TestCertificate.create(ec, "ed25519", "Ed25519", -1, 1);
    password = file(directory, PASSWORD + "\n");
  }

  private static String convert(TestCertificate of, String command, Path passwordFile)
      throws Exception {
    List<String> line = new ArrayList<>(List.of(("openssl " + command).split(" ", -1)));
    line.addAll(
        List.of(
            "-in", file(directory, of.keyPem()).toString(), "-passout", "file:" + passwordFile));
    Process openssl;
    try {
      openssl = new ProcessBuilder(line).redirectErrorStream(true).start();
    } catch (IOException e) {
      return abort("openssl is not installed");
    }
    String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(openssl.waitFor()).as(output).isZero();
    return output;
  }

  /// [Pem#key] returns only a key whose signature the certificate verifies.
  @ParameterizedTest
  @CsvSource({
    "RSA, pkey -traditional, BEGIN RSA PRIVATE KEY",
    "EC, pkey -traditional, BEGIN EC PRIVATE KEY",
    "RSA, pkey -traditional -aes256, DEK-Info: AES-256-CBC",
    "EC, pkey -traditional -des3, DEK-Info: DES-EDE3-CBC",
    "RSA, pkcs8 -topk8, BEGIN ENCRYPTED PRIVATE KEY",
    "Ed25519, pkcs8 -topk8, BEGIN ENCRYPTED PRIVATE KEY",
    "EC, pkcs8 -topk8 -v2 des3 -v2prf hmacWithSHA1, BEGIN ENCRYPTED PRIVATE KEY",
    "EC, pkcs8 -topk8 -v1 PBE-SHA1-3DES, BEGIN ENCRYPTED PRIVATE KEY",
    "EC, pkcs8 -topk8 -scrypt -scrypt_N 16, BEGIN ENCRYPTED PRIVATE KEY"
  })
  void readsAKey(String type, String command, String mark) throws Exception {
    TestCertificate own = type.equals("EC") ? ec : type.equals("RSA") ? rsa : ed25519;
    String text = convert(own, command, password);
    assertThat(text).contains(mark);

    String parameters = TestCertificate.block("EC PARAMETERS", new byte[] {5, 0});
    Path windowsPassword = file(directory, PASSWORD + "\r\n");
    for (String form : List.of(text, parameters + text.indent(2).replace("\n", "\r\n"))) {
      assertThat(Pem.key(file(directory, form), windowsPassword, own.certificate()).getAlgorithm())
          .isEqualTo(own.keys().getPrivate().getAlgorithm());
    }
  }

  @ParameterizedTest
  @CsvSource({"pkcs8 -topk8", "pkey -traditional -aes256"})
  void saysThatThePasswordIsMissingOrWrongWithoutQuotingIt(String command) throws Exception {
    Path key = file(directory, convert(ec, command, password));

    assertThatThrownBy(() -> Pem.key(key, null, ec.certificate()))
        .hasMessage(key + ": the key is encrypted, but no key-password-file is set");
    for (String wrong : List.of("marker", "")) {
      assertThatThrownBy(() -> Pem.key(key, file(directory, wrong), ec.certificate()))
          .isInstanceOf(TlsFileException.class)
          .hasMessageContaining("the password in key-password-file is wrong")
          .hasMessageNotContaining("marker")
          .hasNoCause();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RSA, the key is malformed",
    "EC, the key is malformed",
    "ENCRYPTED, the key is malformed",
    "OPENSSH, 'must be PKCS#8, PKCS#1 or SEC1'"
  })
  void refusesABlockThatIsNoKey(String label, String cause) throws Exception {
    Path key = file(directory, TestCertificate.block(label + " PRIVATE KEY", new byte[] {48, 0}));

    assertThatThrownBy(() -> Pem.key(key, password, ec.certificate()))
        .isInstanceOf(TlsFileException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void aReloadFollowsThePasswordFile() throws Exception {
    Path own = file(directory, "first");
    Path key = file(directory, convert(ec, "pkcs8 -topk8", own));
    TlsFiles files = new TlsFiles(file(directory, ec.pem()), key, null, own);
    try (ReloadingTls tls = ReloadingTls.start("test", files, Duration.ofMillis(5))) {
      Semaphore reloads = new Semaphore(0);
      tls.onReload(_ -> reloads.release());
      PrivateFiles.write(own, "first\n");
      assertThat(reloads.tryAcquire(60, TimeUnit.SECONDS)).isTrue();

      PrivateFiles.write(key, convert(rsa, "pkcs8 -topk8", password));
      PrivateFiles.write(files.certificate(), rsa.pem());
      PrivateFiles.write(own, Files.readString(password));
      assertThat(reloads.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
      assertThat(tls.current().chain()).containsExactly(rsa.certificate());
    }
  }

  @Test
  void withoutBouncyCastlePkcs8IsReadAndOtherFormatsNameTheLibrary() throws Exception {
    URL[] api = {
      Pem.class.getProtectionDomain().getCodeSource().getLocation(),
      TextEncoding.class.getProtectionDomain().getCodeSource().getLocation()
    };
    Path sec1 = file(directory, convert(ec, "pkey -traditional", password));
    try (URLClassLoader loader = new URLClassLoader(api, ClassLoader.getPlatformClassLoader())) {
      Method read =
          loader
              .loadClass(Pem.class.getName())
              .getMethod("key", Path.class, Path.class, X509Certificate.class);

      assertThat(read.invoke(null, file(directory, ec.keyPem()), null, ec.certificate()))
          .isEqualTo(ec.keys().getPrivate());
      assertThatThrownBy(() -> read.invoke(null, sec1, null, ec.certificate()))
          .cause()
          .hasMessageContaining("needs org.bouncycastle:bcpkix-jdk18on");
    }
  }

  @Test
  void readsAKeyAndItsPasswordAsWindowsSavesThem() throws Exception {
    String text = convert(ec, "pkcs8 -topk8", password);
    for (String name : List.of("UTF-8", "UTF-16LE")) {
      Charset charset = Charset.forName(name);
      Path key = Files.writeString(directory.resolve("key-" + name), "\ufeff" + text, charset);
      Path saved =
          Files.writeString(directory.resolve(name), "\ufeff" + PASSWORD + "\r\n", charset);

      assertThat(Pem.key(key, saved, ec.certificate()).getAlgorithm()).isEqualTo("EC");
    }

    Path marked = file(directory, "\ufeff" + PASSWORD);
    Path encryptedWithTheMark = file(directory, convert(ec, "pkcs8 -topk8", marked));
    assertThat(Pem.key(encryptedWithTheMark, marked, ec.certificate()).getAlgorithm())
        .isEqualTo("EC");
  }
}
