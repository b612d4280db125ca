package io.floe.multijvm.workload;

import java.lang.reflect.Field;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.internals.TransactionManager;

/// The transaction protocol of Kafka's Java producer. The producer has no setting for it: it takes
/// the newer one as soon as a node advertises it.
enum TransactionProtocol {
  /// With AddPartitionsToTxn and AddOffsetsToTxn, as librdkafka and older clients use it.
  V1,
  /// KIP-890.
  V2;

  /// Call it before `initTransactions`.
  void select(KafkaProducer<?, ?> producer) {
    if (this == V1) {
      try {
        // The producer then takes every advertisement of features for an old one.
        field(TransactionManager.class, "latestFinalizedFeaturesEpoch")
            .setLong(manager(producer), Long.MAX_VALUE);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this version of Kafka's producer has other fields", e);
      }
    }
  }

  /// The protocol that a producer uses for its open transaction.
  static TransactionProtocol of(KafkaProducer<?, ?> producer) {
    return manager(producer).isTransactionV2Enabled() ? V2 : V1;
  }

  private static TransactionManager manager(KafkaProducer<?, ?> producer) {
    try {
      return (TransactionManager) field(KafkaProducer.class, "transactionManager").get(producer);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Kafka's producer has other fields", e);
    }
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
