package io.floe.s3;

import io.floe.model.TextEncoding;
import io.floe.storage.objects.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import software.amazon.awssdk.profiles.ProfileFile;

/// Reads files with credentials, in any [TextEncoding] and with any line ends.
///
/// Errors: [RequestFailure], which quotes nothing from the file.
final class CredentialFiles {
  private static final int BYTES_MAX = 1 << 20;

  private CredentialFiles() {}

  static ProfileFile profiles(Path file, ProfileFile.Type type) {
    try {
      return ProfileFile.builder().type(type).content(text(file)).build();
    } catch (IllegalArgumentException | IllegalStateException _) {
      throw unusable(
          file,
          "is not in the format of ~/.aws/"
              + (type == ProfileFile.Type.CREDENTIALS ? "credentials" : "config"));
    }
  }

  static String text(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw unusable(file, "is larger than 1 MiB");
      }
      return TextEncoding.decode(bytes);
    } catch (CharacterCodingException _) {
      throw unusable(file, "is not UTF-8 or UTF-16 text");
    } catch (IOException e) {
      throw unusable(file, "cannot be read (" + e.getClass().getSimpleName() + ")");
    }
  }

  static RequestFailure unusable(Path file, String problem) {
    return new RequestFailure(Kind.DENIED, "the credentials file " + file + " " + problem);
  }
}
