package io.floe.s3;

import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.objects.ObjectStoreException.Kind;
import io.floe.storage.objects.S3Settings;
import java.io.IOException;
import java.util.Objects;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/// Translates the SDK's exceptions. A server's own text is left out, because it may echo the
/// request's credentials.
final class S3Failures {
  private static final int CODE_LENGTH_MAX = 64;

  private S3Failures() {}

  /// @param action such as `read s3://bucket/key`
  static ObjectStoreException of(String action, RuntimeException failure, S3Settings settings) {
    String start = "cannot " + action + ": ";
    if (failure instanceof AwsServiceException response) {
      return ofResponse(start, response, settings);
    }
    Throwable root = root(failure);
    return root instanceof RequestFailure own
        ? new ObjectStoreException(own.kind, start + own.getMessage())
        : new ObjectStoreException(Kind.UNAVAILABLE, start + root, failure);
  }

  /// Shows only causes in the network, because a parser's message may quote the keys.
  static ObjectStoreException ofCredentials(String action, RuntimeException failure) {
    String start = "cannot " + action + ": ";
    Throwable root = root(failure);
    if (root instanceof RequestFailure own) {
      return new ObjectStoreException(own.kind, String.valueOf(own.getMessage()));
    }
    if (root instanceof AwsServiceException response) {
      boolean isPassing = response.statusCode() >= 500 || response.isThrottlingException();
      return new ObjectStoreException(
          isPassing ? Kind.UNAVAILABLE : Kind.DENIED,
          start
              + "STS refused the request ("
              + (response.statusCode() + " " + code(response)).strip()
              + ")");
    }
    boolean isNetwork =
        root instanceof IOException
            && root.getClass().getName().matches("(javax?|sun|org\\.apache\\.hc)\\..*");
    return isNetwork
        ? new ObjectStoreException(Kind.UNAVAILABLE, start + root)
        : new ObjectStoreException(Kind.DENIED, start + failure.getMessage());
  }

  private static Throwable root(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  private static String code(AwsServiceException response) {
    AwsErrorDetails details = response.awsErrorDetails();
    String stated = details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
    return stated.matches("\\w{1," + CODE_LENGTH_MAX + "}") ? stated : "";
  }

  private static ObjectStoreException ofResponse(
      String start, AwsServiceException response, S3Settings settings) {
    String code = code(response);
    int status = response.statusCode();
    String end = " (" + (status + " " + code).strip() + ")";
    Problem problem = problem(code, status, settings);
    return new ObjectStoreException(problem.kind, start + problem.text + end);
  }

  private record Problem(Kind kind, String text) {}

  /// Only the code tells a missing object: any web server answers 404.
  private static Problem problem(String code, int status, S3Settings settings) {
    return switch (code) {
      case "NoSuchKey" -> new Problem(Kind.NOT_FOUND, "the object does not exist");
      case "InvalidRange" -> new Problem(Kind.TOO_SHORT, "the object is too short");
      case "BadDigest", "InvalidDigest", "XAmzContentSHA256Mismatch" ->
          new Problem(Kind.CORRUPT, "the bytes differ from their checksum");
      case "NoSuchBucket" ->
          new Problem(Kind.MISCONFIGURED, "the bucket " + settings.bucket() + " does not exist");
      case "PermanentRedirect", "AuthorizationHeaderMalformed", "InvalidRegion" ->
          new Problem(Kind.MISCONFIGURED, "the bucket is not in the region " + settings.region());
      case "InvalidAccessKeyId" -> new Problem(Kind.DENIED, "the access key is unknown");
      case "SignatureDoesNotMatch" -> new Problem(Kind.DENIED, "the secret key is wrong");
      case "ExpiredToken", "InvalidToken" ->
          new Problem(Kind.DENIED, "the session token is expired or wrong");
      case "RequestTimeTooSkewed" -> new Problem(Kind.DENIED, "this host's clock is wrong");
      default ->
          switch (status) {
            case 401, 403 -> new Problem(Kind.DENIED, "access is denied");
            case 301, 404, 405 ->
                new Problem(Kind.MISCONFIGURED, "the endpoint does not serve this bucket");
            default -> new Problem(Kind.UNAVAILABLE, "the server refused the request");
          };
    };
  }
}
