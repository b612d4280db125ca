package io.floe.gateway.network;

import io.floe.api.metrics.RequestMetrics;
import org.apache.kafka.common.network.Send;

/// What becomes of a request.
public sealed interface Answer {
  /// The error under which the request is counted.
  String error();

  /// Bytes to the client.
  ///
  /// @param release lets go of what the bytes lie in; run once, when they were sent or dropped
  record Message(Send send, Runnable release, String error) implements Answer {
    public Message(Send send) {
      this(send, () -> {}, RequestMetrics.NO_ERROR);
    }
  }

  /// Nothing: the client waits for no answer.
  record Silence() implements Answer {
    @Override
    public String error() {
      return RequestMetrics.NO_ERROR;
    }
  }

  /// The connection is closed after the answers before this one were sent.
  ///
  /// @param reason for the log
  record Hangup(String error, String reason) implements Answer {}
}
