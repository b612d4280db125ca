package io.floe.s3;

import static software.amazon.awssdk.core.SdkSystemSetting.AWS_ACCESS_KEY_ID;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_REGION;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_ROLE_ARN;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_ROLE_SESSION_NAME;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_SECRET_ACCESS_KEY;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_SESSION_TOKEN;
import static software.amazon.awssdk.core.SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE;
import static software.amazon.awssdk.profiles.ProfileFileSystemSetting.AWS_CONFIG_FILE;
import static software.amazon.awssdk.profiles.ProfileFileSystemSetting.AWS_PROFILE;
import static software.amazon.awssdk.profiles.ProfileFileSystemSetting.AWS_SHARED_CREDENTIALS_FILE;

import io.floe.storage.objects.ObjectStoreException.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.utils.SystemSetting;

/// `credentials = aws-default`: finds the first source that is *configured*, in the SDK's order.
///
/// The SDK's own chain takes the first source that *works*. A pod whose role is refused would then
/// write with the role of its machine.
///
/// Errors: [RequestFailure] for a source that is configured only in part.
final class CredentialSearch implements Supplier<Credentials.Source> {
  /// The properties with which a profile states an identity, and not only a region.
  private static final Pattern IDENTITY =
      Pattern.compile(
          "(?i)aws_(access_key_id|secret_access_key|session_token)|role_arn|credential_process"
              + "|web_identity_token_file|sso_.*|login_session");

  private final Environment environment;
  private final String bucketRegion;
  private final SdkHttpClient http;

  CredentialSearch(Environment environment, String bucketRegion, SdkHttpClient http) {
    this.environment = environment;
    this.bucketRegion = bucketRegion;
    this.http = http;
  }

  @Override
  public Credentials.Source get() {
    AwsCredentialsProvider keys = keys(setting -> environment.property(setting.property()));
    if (keys == null) {
      keys = keys(setting -> environment.variable(setting.environmentVariable()));
    }
    if (keys != null) {
      return new Credentials.Source("the keys in the environment", keys);
    }
    if (areSet(AWS_ROLE_ARN, AWS_WEB_IDENTITY_TOKEN_FILE, environment::get)) {
      return webIdentity();
    }
    ProfileFile profiles = profiles();
    String name = get(AWS_PROFILE, "default");
    Profile profile = profiles.profile(name).orElse(null);
    if (profile == null && !environment.get(AWS_PROFILE).isEmpty()) {
      throw new RequestFailure(
          Kind.DENIED, "AWS_PROFILE names the profile " + name + ", which does not exist");
    }
    if (profile != null
        && profile.properties().keySet().stream().anyMatch(IDENTITY.asMatchPredicate())) {
      return new Credentials.Source(
          "the AWS profile " + name,
          ProfileCredentialsProvider.builder().profileFile(profiles).profileName(name).build());
    }
    if (Stream.of(AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, AWS_CONTAINER_CREDENTIALS_FULL_URI)
        .anyMatch(setting -> !environment.get(setting).isEmpty())) {
      return new Credentials.Source(
          "the container's role", ContainerCredentialsProvider.builder().build());
    }
    return new Credentials.Source(
        "the machine's role (no other source is configured)",
        InstanceProfileCredentialsProvider.builder()
            .profileFile(profiles)
            .profileName(name)
            .build());
  }

  private String get(SystemSetting setting, String byDefault) {
    String value = environment.get(setting);
    return value.isEmpty() ? byDefault : value;
  }

  private static @Nullable AwsCredentialsProvider keys(Function<SystemSetting, String> values) {
    if (!areSet(AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, values)) {
      return null;
    }
    String id = values.apply(AWS_ACCESS_KEY_ID);
    String secret = values.apply(AWS_SECRET_ACCESS_KEY);
    String token = values.apply(AWS_SESSION_TOKEN);
    return StaticCredentialsProvider.create(
        token.isEmpty()
            ? AwsBasicCredentials.create(id, secret)
            : AwsSessionCredentials.create(id, secret, token));
  }

  private static boolean areSet(
      SystemSetting one, SystemSetting other, Function<SystemSetting, String> values) {
    boolean isSet = !values.apply(one).isEmpty();
    if (isSet == values.apply(other).isEmpty()) {
      throw new RequestFailure(
          Kind.DENIED,
          "%s is set without %s"
              .formatted(
                  (isSet ? one : other).environmentVariable(),
                  (isSet ? other : one).environmentVariable()));
    }
    return isSet;
  }

  private Credentials.Source webIdentity() {
    String role = environment.get(AWS_ROLE_ARN);
    return new Credentials.Source(
        "the web identity for " + role,
        new WebIdentity(
            role,
            get(AWS_ROLE_SESSION_NAME, "floe-" + System.currentTimeMillis()),
            Path.of(environment.get(AWS_WEB_IDENTITY_TOKEN_FILE)),
            get(AWS_REGION, bucketRegion),
            http));
  }

  private ProfileFile profiles() {
    ProfileFile.Aggregator all = ProfileFile.aggregator();
    add(all, AWS_SHARED_CREDENTIALS_FILE, "credentials", ProfileFile.Type.CREDENTIALS);
    add(all, AWS_CONFIG_FILE, "config", ProfileFile.Type.CONFIGURATION);
    return all.build();
  }

  /// A file that a setting names must exist.
  private void add(
      ProfileFile.Aggregator all, SystemSetting setting, String name, ProfileFile.Type type) {
    String home = environment.variable("HOME");
    String path = get(setting, "~/.aws/" + name);
    Path file =
        path.startsWith("~/")
            ? Path.of(home.isEmpty() ? environment.property("user.home") : home, path.substring(2))
            : Path.of(path);
    if (Files.exists(file) || !environment.get(setting).isEmpty()) {
      all.addFile(CredentialFiles.profiles(file, type));
    }
  }
}
