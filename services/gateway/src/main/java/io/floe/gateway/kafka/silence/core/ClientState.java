package io.floe.gateway.kafka.silence.core;

import org.jspecify.annotations.Nullable;

/// What one connection has shown of its client, and what the client is told about a [Loss].
///
/// A client that waits for a silent node sees no error, so it does not ask for metadata. Each kind
/// of client needs another *prompt* to ask:
///
/// | Client | Prompt | Then |
/// |---|---|---|
/// | Java consumer | a fetch error | it fetches from the new leaders |
/// | librdkafka, franz-go | the connection is closed | it drops the node that is not listed |
/// | Java producer | a produce error, or a close if it sends nothing | it gets the *signal* |
///
/// The signal is `REBOOTSTRAP_REQUIRED`. Nothing else makes a Java producer give up its requests in
/// flight. It closes only the connections to the brokers that it knows, so the signal must be in
/// the first response that omits the silent node.
///
/// A connection gets at most one prompt and one signal for a loss, and only if it is older than the
/// loss. A client that follows the signal keeps no such connection, so it gets no second one from
/// any survivor. Unknown clients and producers without idempotence get neither, because a retry
/// could double or reorder their records.
///
/// A rebootstrap reuses a bootstrap connection that is still open, and that may lead to the silent
/// node. A Java client's bootstrap connection is therefore closed soon after its use.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none. Source: ADR 77.
public final class ClientState {
  /// A Java client numbers the requests of all its connections together, from 0. Only its first
  /// connections begin below this, so an idle client is not disconnected again and again.
  private static final int FIRST_CORRELATION_IDS = 8;

  static final long BOOTSTRAP_IDLE_NANOS = 1_000_000_000L;

  /// Longer, because during a loss an idle client's next connection looks the same.
  static final long REBOOTSTRAP_IDLE_NANOS = 5_000_000_000L;

  /// Metadata has had a top-level error since Kafka 4.0.
  private static final int METADATA_SIGNAL_SINCE = 13;

  /// Produce of Kafka 4.0.
  private static final int JAVA_PRODUCE_SINCE = 12;

  /// Produce of the clients that follow leader changes by KIP-951.
  private static final int PRODUCE_SINCE = 10;

  /// Fetch with topic ids, and with the error that prompts a Java consumer.
  private static final int FETCH_SINCE = 13;

  private enum Library {
    JAVA,
    /// librdkafka and franz-go: they ask for metadata after a disconnect, and abandon the requests
    /// to a broker that it does not list.
    DROPS_UNLISTED_BROKERS,
    UNKNOWN
  }

  private final boolean maySignal;
  private final long openedNanos;
  private final boolean isOpenedDuringLoss;
  private Library library = Library.UNKNOWN;
  private int lowestCorrelationId = Integer.MAX_VALUE;
  private long requestNanos;
  private boolean isOlderThanSignal;
  private boolean hasProducerId;
  private boolean isPromptedByClose;
  private boolean mustNotRetry;
  private boolean hasBrokerRequests;

  private long promptedLoss;

  /// The number of the last loss during which the connection carried metadata.
  private long toldLoss;

  /// Begins with a connection's first request.
  ///
  /// @param maySignal whether the listener's clients may be sent to their bootstrap addresses
  public ClientState(boolean maySignal, @Nullable Loss loss, long nowNanos) {
    this.maySignal = maySignal;
    openedNanos = nowNanos;
    requestNanos = nowNanos;
    isOpenedDuringLoss = loss != null;
  }

  /// Any request has arrived.
  ///
  /// @param isForAnyNode whether a client may send it on a bootstrap connection
  public void onRequest(int correlationId, boolean isForAnyNode, long nowNanos) {
    lowestCorrelationId = Math.min(lowestCorrelationId, correlationId);
    hasBrokerRequests |= !isForAnyNode;
    requestNanos = nowNanos;
  }

  /// The client has named its software in ApiVersions.
  public void onSoftware(String name) {
    if (name.equals("apache-kafka-java")) {
      library = Library.JAVA;
    } else if (name.equals("librdkafka")
        || name.startsWith("confluent-kafka-")
        || name.equals("kgo")) {
      library = Library.DROPS_UNLISTED_BROKERS;
    }
  }

  /// The client has asked for a producer id, so it is idempotent.
  public void onInitProducerId() {
    hasProducerId = true;
  }

  /// Returns whether the request is refused, which prompts a Java producer. The connection stays
  /// open, so that it can carry the signal. The producer's sequence numbers keep the order.
  public boolean onProduce(int version, boolean isIdempotent, @Nullable Loss loss, long nowNanos) {
    hasProducerId |= isIdempotent;
    mustNotRetry |= !isIdempotent;
    isPromptedByClose |=
        switch (library) {
          case JAVA -> maySignal && version >= JAVA_PRODUCE_SINCE;
          case DROPS_UNLISTED_BROKERS -> version >= PRODUCE_SINCE;
          case UNKNOWN -> false;
        };
    return library == Library.JAVA
        && isPromptedByClose
        && loss != null
        && loss.isPromptDue(nowNanos)
        && prompt(loss);
  }

  /// Returns whether the fetch gets the error that prompts a Java consumer. A close would not do:
  /// the silent node, with one fetch in flight, would be as likely as a survivor to be asked.
  public boolean onFetch(int version, @Nullable Loss loss, long nowNanos) {
    if (version < FETCH_SINCE) {
      return false;
    }
    isPromptedByClose |= library == Library.DROPS_UNLISTED_BROKERS;
    return library == Library.JAVA && loss != null && loss.isPromptDue(nowNanos) && prompt(loss);
  }

  /// Returns whether a Metadata response, which has just been built, carries the signal.
  public boolean onMetadataResponse(int version, @Nullable Loss loss) {
    isOlderThanSignal = version < METADATA_SIGNAL_SINCE;
    if (loss == null || !isNews(loss)) {
      return false;
    }
    toldLoss = loss.number();
    return mayRebootstrap() && hasProducerId && !mustNotRetry;
  }

  /// Returns whether the connection is to be closed now.
  ///
  /// @param isIdle whether every request has been answered
  public boolean onTick(@Nullable Loss loss, boolean isIdle, long nowNanos) {
    if (isIdle && isSpentBootstrap(nowNanos)) {
      return true;
    }
    // A Java producer gets one turn in which to send a request, for the gentler prompt.
    int turnsLate = library == Library.JAVA ? 1 : 0;
    return isPromptedByClose
        && loss != null
        && loss.isCloseDue(turnsLate, nowNanos)
        && prompt(loss);
  }

  private boolean mayRebootstrap() {
    return maySignal && library == Library.JAVA && !isOlderThanSignal;
  }

  /// It need not have carried Metadata: with several addresses, a producer may get its id on a
  /// second bootstrap connection.
  private boolean isSpentBootstrap(long nowNanos) {
    if (!mayRebootstrap() || hasBrokerRequests) {
      return false;
    }
    long idleNanos = nowNanos - requestNanos;
    return (lowestCorrelationId < FIRST_CORRELATION_IDS && idleNanos >= BOOTSTRAP_IDLE_NANOS)
        || (isOpenedDuringLoss && idleNanos >= REBOOTSTRAP_IDLE_NANOS);
  }

  /// Returns true at most once for a loss, and not after the client has had metadata here.
  private boolean prompt(Loss loss) {
    if (mustNotRetry || !isNews(loss) || loss.number() == promptedLoss) {
      return false;
    }
    promptedLoss = loss.number();
    return true;
  }

  private boolean isNews(Loss loss) {
    return loss.number() > toldLoss && loss.concerns(openedNanos);
  }
}
