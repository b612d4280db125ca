package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What a failure of Kafka's client means to the person who called the tool.
final class RemoteFailures {
  private static final String GRANT = " (an administrator grants it with 'floe acl allow')";

  private RemoteFailures() {}

  static <T> T await(String action, @Nullable KafkaFuture<T> future) {
    try {
      return present(action, future).get();
    } catch (ExecutionException e) {
      throw of(action, e.getCause() == null ? e : e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RemoteException(action + ": interrupted", Kind.INTERRUPTED, e);
    }
  }

  static <T> T translating(String action, Supplier<T> call) {
    try {
      return call.get();
    } catch (KafkaException e) {
      throw of(action, e);
    }
  }

  static <T> T present(String action, @Nullable T value) {
    if (value == null) {
      throw new RemoteException(action + ": the node's answer is incomplete", Kind.FAILED);
    }
    return value;
  }

  static RemoteException of(String action, Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof AuthorizationException denial) {
        return new RemoteException(action + ": " + denial(denial), Kind.DENIED, cause);
      } else if (each instanceof AuthenticationException refusal) {
        return new RemoteException(action + ": " + refusal(refusal), Kind.UNAUTHENTICATED, cause);
      } else if (each instanceof LoginException) {
        return new RemoteException(
            action + ": the profile's login failed: " + ProfileSecurity.reasons(each),
            Kind.UNAUTHENTICATED);
      }
    }
    Throwable root =
        cause.getClass() == KafkaException.class && cause.getCause() != null
            ? cause.getCause()
            : cause;
    // A user of the commands cannot set the producer's limit.
    String message =
        String.valueOf(message(root))
            .replace(
                ", which is the value of the max.request.size configuration",
                ", the most that a batch may have");
    return new RemoteException(action + ": " + message, kind(root), cause);
  }

  static RemoteException needs(String action, AclOperation onTopic) {
    return new RemoteException(
        action + ": permission denied: the user needs " + onTopic + " on the topic" + GRANT,
        Kind.DENIED);
  }

  private static String denial(AuthorizationException denial) {
    String resource =
        switch (denial) {
          case TopicAuthorizationException e ->
              e.unauthorizedTopics().isEmpty()
                  ? "the topic"
                  : "topic " + String.join(", ", new TreeSet<>(e.unauthorizedTopics()));
          case GroupAuthorizationException e ->
              e.groupId() == null ? "the group" : "group " + e.groupId();
          case TransactionalIdAuthorizationException _ -> "the transactional id";
          default -> "the cluster";
        };
    return "permission denied: the user lacks a right on " + resource + GRANT;
  }

  private static String refusal(AuthenticationException refusal) {
    return switch (refusal) {
      case SslAuthenticationException e -> TlsProblems.describe(e);
      case UnsupportedSaslMechanismException e ->
          e.getMessage() + " (set sasl.mechanism in the profile)";
      case IllegalSaslStateException _ ->
          "the listener takes no SASL login (set security.protocol in the profile to SSL or"
              + " PLAINTEXT)";
      default ->
          "the login was refused: "
              + refusal.getMessage()
              + " (check the user and password, or the token, in the profile)";
    };
  }

  static RemoteException noPartition(String topic, int partition, int last) {
    return new RemoteException(
        "topic \"" + topic + "\" has no partition " + partition + ", only 0 to " + last,
        Kind.UNKNOWN_PARTITION);
  }

  /// Where the protocol has no room for a message, Kafka's client throws its shared instance of the
  /// error. That instance's text does not name the usual cause, a mistyped topic.
  private static @Nullable String message(Throwable failure) {
    return Errors.UNKNOWN_TOPIC_OR_PARTITION.exception().equals(failure)
        ? "there is no such topic (create it with: floe topic create NAME)"
        : failure.getMessage();
  }

  private static Kind kind(Throwable failure) {
    return switch (failure) {
      case TimeoutException e -> Kind.TIMEOUT;
      case UnknownTopicOrPartitionException e -> Kind.UNKNOWN_TOPIC;
      case UnknownTopicIdException e -> Kind.UNKNOWN_TOPIC;
      case TopicExistsException e -> Kind.TOPIC_EXISTS;
      case RecordTooLargeException e -> Kind.TOO_LARGE;
      case RecordBatchTooLargeException e -> Kind.TOO_LARGE;
      case OffsetOutOfRangeException e -> Kind.OUT_OF_RANGE;
      case UnsupportedVersionException e -> Kind.UNSUPPORTED;
      case InvalidTopicException e -> Kind.INVALID;
      case InvalidPartitionsException e -> Kind.INVALID;
      case InvalidReplicationFactorException e -> Kind.INVALID;
      case InvalidReplicaAssignmentException e -> Kind.INVALID;
      case InvalidConfigurationException e -> Kind.INVALID;
      case InvalidRequestException e -> Kind.INVALID;
      case PolicyViolationException e -> Kind.INVALID;
      case org.apache.kafka.common.config.ConfigException e -> Kind.INVALID;
      case WakeupException e -> Kind.INTERRUPTED;
      case InterruptException e -> Kind.INTERRUPTED;
      case DisconnectException e -> Kind.UNREACHABLE;
      default -> Kind.FAILED;
    };
  }
}
