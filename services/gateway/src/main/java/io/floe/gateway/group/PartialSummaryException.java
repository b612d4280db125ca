package io.floe.gateway.group;

import java.io.Serial;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;

/// Some share coordinators did not respond to a request for the summary of a group's states.
///
/// Kafka's group coordinator passes this on as the failure of the whole group, which Kafka's
/// clients retry. [ShareProgressReader] uses the part that is known.
final class PartialSummaryException extends CoordinatorNotAvailableException {
  @Serial private static final long serialVersionUID = 1;

  final transient ReadShareGroupStateSummaryParameters requested;
  final transient ReadShareGroupStateSummaryResult answered;

  PartialSummaryException(
      Throwable cause,
      ReadShareGroupStateSummaryParameters requested,
      ReadShareGroupStateSummaryResult answered) {
    super(String.valueOf(cause.getMessage()), cause);
    this.requested = requested;
    this.answered = answered;
  }
}
