package io.floe.client.internal;

import io.floe.client.ClientSecurityException;
import io.floe.client.ConsumerException;
import io.floe.client.ProducerException;
import io.floe.client.TopicPartition;
import io.floe.client.TransactionalException;
import java.lang.reflect.Constructor;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Creates the offered exceptions for the internal packages.
///
/// Their constructors are package-private, so that they stay out of the offered API. The one
/// implementation therefore lives beside them, in `io.floe.client`.
public interface ClientErrors {
  ClientErrors FACTORY = load();

  ConsumerException unknownPartition(TopicPartition partition, String message);

  ConsumerException topicDeleted(TopicPartition partition, long offset);

  ConsumerException offsetOutOfRange(
      TopicPartition partition, long offset, long logStartOffset, long logEndOffset);

  ConsumerException damaged(TopicPartition partition, long offset, long nextOffset, String message);

  ConsumerException corrupt(TopicPartition partition, long offset, String message);

  ConsumerException undecodable(TopicPartition partition, long offset, Throwable cause);

  ConsumerException unavailable(TopicPartition partition, long offset, String message);

  ProducerException notProduced(
      ProducerException.Reason reason,
      String topic,
      int partition,
      String message,
      @Nullable Throwable cause);

  default ProducerException notProduced(
      ProducerException.Reason reason, String topic, int partition, String message) {
    return notProduced(reason, topic, partition, message, null);
  }

  TransactionalException transactional(
      TransactionalException.Reason reason,
      String transactionalId,
      String message,
      @Nullable Throwable cause);

  ClientSecurityException security(
      ClientSecurityException.Reason reason, String message, @Nullable Throwable cause);

  /// The refusal behind a failure; null if it has another cause.
  static @Nullable ClientSecurityException refusal(@Nullable Throwable failure) {
    return failure != null && unwrap(failure) instanceof ClientSecurityException refusal
        ? refusal
        : null;
  }

  /// A refusal with the name of what was asked for, which the node does not repeat.
  static ClientSecurityException about(String subject, ClientSecurityException refusal) {
    return FACTORY.security(
        refusal.reason(), subject + ": " + refusal.getMessage(), refusal.getCause());
  }

  /// The failure of a completion stage, without its `CompletionException`.
  static Throwable unwrap(@Nullable Throwable failure) {
    if (failure == null) {
      return new IllegalStateException("completed with neither a result nor a failure");
    }
    return failure instanceof CompletionException wrapped && wrapped.getCause() != null
        ? wrapped.getCause()
        : failure;
  }

  private static ClientErrors load() {
    try {
      Constructor<? extends ClientErrors> constructor =
          Class.forName("io.floe.client.ErrorFactory")
              .asSubclass(ClientErrors.class)
              .getDeclaredConstructor();
      constructor.setAccessible(true);
      return constructor.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("floe-streams is incomplete", e);
    }
  }
}
