package io.floe.s3;

import io.floe.storage.objects.S3Settings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// Configures the SDK so that it works with other servers than AWS, and searches for nothing that
/// the settings state.
final class S3Clients {
  static final int ATTEMPTS = 4;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /// For silence, not for a whole request: a large upload may take long.
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);

  private static final int CONNECTIONS_MAX = 128;

  private S3Clients() {}

  static S3Client create(S3Settings settings) {
    S3ClientBuilder builder =
        S3Client.builder()
            .region(Region.of(settings.region()))
            // The mode "auto" would ask the instance metadata service.
            .defaultsMode(DefaultsMode.STANDARD)
            .forcePathStyle(settings.isPathStyle())
            // Many servers lack the newer checksums and chunked uploads.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
            .overrideConfiguration(
                client ->
                    client
                        .defaultProfileFile(ProfileFile.aggregator().build())
                        .retryStrategy(
                            AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .build()))
            .httpClientBuilder(http(settings.endpoint()));
    if (settings.endpoint() != null) {
      builder.endpointOverride(settings.endpoint());
    }
    Path file = settings.credentialsFile();
    return builder
        .credentialsProvider(
            file == null ? DefaultCredentialsProvider.builder().build() : new FileCredentials(file))
        .build();
  }

  private static Apache5HttpClient.Builder http(@Nullable URI endpoint) {
    boolean mayUseProxy =
        endpoint == null
            || !String.valueOf(endpoint.getHost()).matches("localhost|127\\.[0-9.]+|\\[::1]");
    return Apache5HttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        .socketTimeout(SOCKET_TIMEOUT)
        .maxConnections(CONNECTIONS_MAX)
        .proxyConfiguration(
            ProxyConfiguration.builder()
                .useSystemPropertyValues(mayUseProxy)
                .useEnvironmentVariableValues(mayUseProxy)
                .build());
  }
}
