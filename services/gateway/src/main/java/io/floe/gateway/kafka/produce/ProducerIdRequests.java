package io.floe.gateway.kafka.produce;

import io.floe.api.log.Log;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// InitProducerId without a transactional id: a fresh id for an idempotent producer.
///
/// Thread-safety: stateless.
public final class ProducerIdRequests {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerIdRequests.class);

  private final Log log;

  public ProducerIdRequests(Log log) {
    this.log = log;
  }

  public void init(Call<InitProducerIdRequest> call) {
    call.whenComplete(
        log.nextProducerId(call.caller()),
        (id, failure) -> {
          if (failure == null) {
            call.answerInTurn(
                () ->
                    new InitProducerIdResponse(
                        new InitProducerIdResponseData()
                            .setProducerId(id)
                            .setProducerEpoch((short) 0)));
          } else if (KafkaErrors.denial(failure) != null) {
            fail(call, Errors.CLUSTER_AUTHORIZATION_FAILED);
          } else {
            LOG.atWarn()
                .addKeyValue("cause", failure.getMessage())
                .log("no producer id is available; the producer will retry");
            fail(call, Errors.COORDINATOR_LOAD_IN_PROGRESS);
          }
        });
  }

  private static void fail(Call<InitProducerIdRequest> call, Errors error) {
    call.answer(
        new InitProducerIdResponse(
            new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerId(RecordBatch.NO_PRODUCER_ID)
                .setProducerEpoch(RecordBatch.NO_PRODUCER_EPOCH)));
  }
}
