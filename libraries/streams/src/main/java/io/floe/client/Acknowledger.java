package io.floe.client;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;

/// Sends the acknowledgements of [ShareMessage]s. Each leaves at once; those of one partition are
/// batched only while an earlier request is in flight.
///
/// Thread-safety: blueprints.
public final class Acknowledger {
  /// Acknowledgements that may wait for their outcome before the stream backpressures.
  private static final int PARALLELISM = 1024;

  private Acknowledger() {}

  /// An acknowledgement and what became of it.
  public record Result(
      ShareAcknowledgement acknowledgement, ShareAcknowledgement.Outcome outcome) {}

  /// Acknowledges, and emits the results in the order of the acknowledgements.
  public static Flow<ShareAcknowledgement, Result, NotUsed> flow() {
    return Flow.<ShareAcknowledgement>create()
        .mapAsync(PARALLELISM, each -> each.send().thenApply(outcome -> new Result(each, outcome)));
  }

  /// Acknowledges, and completes after the last outcome. A lost lock or an unknown outcome does not
  /// fail it, because the group delivers such a record again.
  public static Sink<ShareAcknowledgement, CompletionStage<Done>> sink() {
    return flow().toMat(Sink.ignore(), Keep.right());
  }
}
