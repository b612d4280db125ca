package io.floe.gateway.kafka.produce;

import io.floe.api.log.AppendResult;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchKind;
import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The outcome of one [ProduceItem].
sealed interface ProduceOutcome {

  /// The log has answered the append.
  ///
  /// @param epoch the partition's leader epoch when the append began
  record Answered(PartitionId partition, int epoch, BatchKind kind, AppendResult result)
      implements ProduceOutcome {
    boolean isNotWriter() {
      return result instanceof AppendResult.Refused refused
          && refused.reason() == AppendResult.Reason.NOT_WRITER;
    }
  }

  record Failed(
      Errors error,
      @Nullable String message,
      List<BatchIndexAndErrorMessage> recordErrors,
      Lookup.@Nullable NotServed hint)
      implements ProduceOutcome {
    Failed(Errors error, @Nullable String message) {
      this(error, message, List.of(), null);
    }
  }
}
