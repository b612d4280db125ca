package io.floe.client;

import io.floe.client.internal.ClientErrors;
import org.jspecify.annotations.Nullable;

/// Implements [ClientErrors#FACTORY], which loads this class by name.
final class ErrorFactory implements ClientErrors {
  @Override
  public ConsumerException unknownPartition(TopicPartition partition, String message) {
    return new ConsumerException.UnknownPartition(partition, message);
  }

  @Override
  public ConsumerException topicDeleted(TopicPartition partition, long offset) {
    return new ConsumerException.TopicDeleted(partition, offset);
  }

  @Override
  public ConsumerException offsetOutOfRange(
      TopicPartition partition, long offset, long logStartOffset, long logEndOffset) {
    return new ConsumerException.OffsetOutOfRange(partition, offset, logStartOffset, logEndOffset);
  }

  @Override
  public ConsumerException damaged(
      TopicPartition partition, long offset, long nextOffset, String message) {
    return new ConsumerException.Damaged(partition, offset, nextOffset, message);
  }

  @Override
  public ConsumerException corrupt(TopicPartition partition, long offset, String message) {
    return new ConsumerException.Corrupt(partition, offset, message);
  }

  @Override
  public ConsumerException undecodable(TopicPartition partition, long offset, Throwable cause) {
    return new ConsumerException.Undecodable(partition, offset, cause);
  }

  @Override
  public ConsumerException unavailable(TopicPartition partition, long offset, String message) {
    return new ConsumerException.Unavailable(partition, offset, message);
  }

  @Override
  public ProducerException notProduced(
      ProducerException.Reason reason,
      String topic,
      int partition,
      String message,
      @Nullable Throwable cause) {
    return new ProducerException(reason, topic, partition, message, cause);
  }

  @Override
  public TransactionalException transactional(
      TransactionalException.Reason reason,
      String transactionalId,
      String message,
      @Nullable Throwable cause) {
    return new TransactionalException(reason, transactionalId, message, cause);
  }

  @Override
  public ClientSecurityException security(
      ClientSecurityException.Reason reason, String message, @Nullable Throwable cause) {
    return new ClientSecurityException(reason, message, cause);
  }
}
