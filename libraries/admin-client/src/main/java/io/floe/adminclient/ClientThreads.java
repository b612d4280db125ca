package io.floe.adminclient;

import org.apache.kafka.common.utils.internals.KafkaThread;

/// The network threads of Kafka's clients. Their own handler only logs an uncaught `Error`, after
/// which a producer's flush waits for ever.
///
/// Source: ADR 45.
final class ClientThreads {
  private ClientThreads() {}

  /// Leaves their failures to the process's handler. Call it after creating a client, which does
  /// not expose its thread.
  static void reportFailures() {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread instanceof KafkaThread) {
        thread.setUncaughtExceptionHandler(null);
      }
    }
  }
}
