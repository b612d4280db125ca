package io.floe.gateway.kafka.protocol;

import io.floe.api.metrics.RequestMetrics;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceResponse;

/// Finds the error under which a response is counted.
final class ResponseErrors {
  private ResponseErrors() {}

  /// The name of one of the response's errors, or `none`.
  static String label(AbstractResponse response) {
    // errorCounts builds a map, which the frequent responses avoid.
    short code =
        switch (response) {
          case ProduceResponse produce -> first(produce.data());
          case FetchResponse fetch -> first(fetch.data());
          default ->
              response.errorCounts().keySet().stream()
                  .filter(error -> error != Errors.NONE)
                  .min(Comparator.comparingInt(Errors::code))
                  .orElse(Errors.NONE)
                  .code();
        };
    return code == 0 ? RequestMetrics.NO_ERROR : Errors.forCode(code).name();
  }

  private static short first(ProduceResponseData data) {
    for (ProduceResponseData.TopicProduceResponse topic : data.responses()) {
      List<ProduceResponseData.PartitionProduceResponse> partitions = topic.partitionResponses();
      for (int i = 0; i < partitions.size(); i++) {
        if (partitions.get(i).errorCode() != 0) {
          return partitions.get(i).errorCode();
        }
      }
    }
    return 0;
  }

  private static short first(FetchResponseData data) {
    for (int topic = 0; topic < data.responses().size(); topic++) {
      List<FetchResponseData.PartitionData> partitions = data.responses().get(topic).partitions();
      for (int i = 0; i < partitions.size(); i++) {
        if (partitions.get(i).errorCode() != 0) {
          return partitions.get(i).errorCode();
        }
      }
    }
    return data.errorCode();
  }
}
