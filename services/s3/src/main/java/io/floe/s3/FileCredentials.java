package io.floe.s3;

import io.floe.model.SettingText;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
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
      throw CredentialFiles.unusable(
          file, "needs aws_access_key_id and aws_secret_access_key below [default]");
    }
    return token.isBlank()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  /// Other tools accept names in upper case and values in quotes.
  private Map<String, String> read() {
    Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    CredentialFiles.profiles(file, ProfileFile.Type.CREDENTIALS)
        .profile("default")
        .map(Profile::properties)
        .orElse(Map.of())
        .forEach((name, value) -> values.put(name, SettingText.plain(value)));
    return values;
  }
}
