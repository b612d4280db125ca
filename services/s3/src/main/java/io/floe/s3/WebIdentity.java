package io.floe.s3;

import java.nio.file.Path;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/// The temporary keys of a role, which STS gives for a token such as that of a Kubernetes service
/// account. The token's file is read again for each renewal.
///
/// The SDK's own provider would use neither Floe's proxy nor its timeouts.
///
/// Thread-safety: any thread that may block.
final class WebIdentity implements AwsCredentialsProvider, SdkAutoCloseable {
  private final StsClient sts;
  private final StsAssumeRoleWithWebIdentityCredentialsProvider keys;

  WebIdentity(String role, String session, Path tokenFile, String region, SdkHttpClient http) {
    sts =
        S3Clients.configure(StsClient.builder(), region)
            .httpClient(http)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .build();
    keys =
        StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
            .stsClient(sts)
            .refreshRequest(
                () ->
                    AssumeRoleWithWebIdentityRequest.builder()
                        .roleArn(role)
                        .roleSessionName(session)
                        .webIdentityToken(CredentialFiles.text(tokenFile).strip())
                        .build())
            .build();
  }

  @Override
  public AwsCredentials resolveCredentials() {
    return keys.resolveCredentials();
  }

  @Override
  public void close() {
    keys.close();
    sts.close();
  }
}
