package io.floe.s3;

import java.io.IOException;
import java.io.Serial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;

/// The keys in the profile `default` of a file in the format of `~/.aws/credentials`. The file is
/// read for each request, so a rotated key takes effect at once.
///
/// Unlike the SDK's provider, this one follows no setting that runs a program or asks a server.
///
/// Thread-safety: any thread.
final class FileCredentials implements AwsCredentialsProvider {
  private final Path file;

  /// The file gives no keys. The message quotes nothing from it.
  static final class UnusableException extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    private UnusableException(Path file, String problem) {
      super("the credentials file " + file + " " + problem);
    }
  }

  FileCredentials(Path file) {
    this.file = file;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    Map<String, String> values = read();
    String id = values.getOrDefault(ProfileProperty.AWS_ACCESS_KEY_ID, "");
    String secret = values.getOrDefault(ProfileProperty.AWS_SECRET_ACCESS_KEY, "");
    String token = values.getOrDefault(ProfileProperty.AWS_SESSION_TOKEN, "");
    if (id.isBlank() || secret.isBlank()) {
      throw new UnusableException(
          file, "needs aws_access_key_id and aws_secret_access_key below [default]");
    }
    return token.isBlank()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  private Map<String, String> read() {
    try {
      return ProfileFile.builder()
          .type(ProfileFile.Type.CREDENTIALS)
          .content(Files.readString(file))
          .build()
          .profile("default")
          .map(Profile::properties)
          .orElse(Map.of());
    } catch (IOException e) {
      throw new UnusableException(file, "cannot be read (" + e.getClass().getSimpleName() + ")");
    } catch (IllegalArgumentException | IllegalStateException _) {
      throw new UnusableException(file, "is not in the format of ~/.aws/credentials");
    }
  }
}
