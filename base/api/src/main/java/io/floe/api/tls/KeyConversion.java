package io.floe.api.tls;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Provider;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;
import org.jspecify.annotations.Nullable;

/// Converts PKCS#1, SEC1 and encrypted keys to unencrypted PKCS#8, which the JDK reads. No other
/// class of this module uses Bouncy Castle, so applications without such keys do not need it.
///
/// Errors: [TlsFileException]. It never includes the library's messages, which may quote the key.
final class KeyConversion {
  /// Created on first use, because that is slow. It is not registered with the JDK.
  private static final class Ciphers {
    static final Provider PROVIDER = new BouncyCastleProvider();
  }

  private KeyConversion() {}

  /// @param block one PEM block of `file`, with its first and last line
  /// @param password as UTF-8; null if none is set
  static byte[] toPkcs8(Path file, String block, byte @Nullable [] password) {
    Object parsed;
    try (PEMParser parser = new PEMParser(new StringReader(block))) {
      parsed = parser.readObject();
      if (parsed instanceof PEMKeyPair pair) {
        return pair.getPrivateKeyInfo().getEncoded();
      }
    } catch (IOException | RuntimeException e) {
      throw malformed(file);
    }
    if (!(parsed instanceof PEMEncryptedKeyPair
        || parsed instanceof PKCS8EncryptedPrivateKeyInfo)) {
      throw malformed(file);
    }
    if (password == null) {
      throw new TlsFileException(file, "the key is encrypted, but no key-password-file is set");
    }
    try {
      return parsed instanceof PEMEncryptedKeyPair pair
          ? decrypt(pair, password)
          : decrypt((PKCS8EncryptedPrivateKeyInfo) parsed, password);
    } catch (IOException | PKCSException | RuntimeException e) {
      throw new TlsFileException(
          file,
          "the key cannot be decrypted: the password in key-password-file is wrong, or the cipher"
              + " is not supported");
    }
  }

  private static byte[] decrypt(PKCS8EncryptedPrivateKeyInfo key, byte[] password)
      throws IOException, PKCSException {
    return key.decryptPrivateKeyInfo(
            new JcePKCSPBEInputDecryptorProviderBuilder()
                .setProvider(Ciphers.PROVIDER)
                .build(new String(password, StandardCharsets.UTF_8).toCharArray()))
        .getEncoded();
  }

  /// OpenSSL's traditional encryption hashes the password's bytes, and the library takes one byte
  /// from each character.
  private static byte[] decrypt(PEMEncryptedKeyPair key, byte[] password) throws IOException {
    char[] bytes = new String(password, StandardCharsets.ISO_8859_1).toCharArray();
    return key.decryptKeyPair(new BcPEMDecryptorProvider(bytes)).getPrivateKeyInfo().getEncoded();
  }

  private static TlsFileException malformed(Path file) {
    return new TlsFileException(file, "the key is malformed");
  }
}
