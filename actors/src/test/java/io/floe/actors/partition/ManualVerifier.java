package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Verifier;
import io.floe.model.PartitionId;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Coordinators whose answers the test gives.
final class ManualVerifier implements Verifier {
  private final BlockingQueue<CompletableFuture<Integer>> verifications =
      new LinkedBlockingQueue<>();
  private final BlockingQueue<CompletableFuture<Resolution>> resolutions =
      new LinkedBlockingQueue<>();

  @Override
  public CompletionStage<Integer> verify(
      TransactionalWrite write, ProducerIdentity producer, PartitionId partition) {
    CompletableFuture<Integer> answer = new CompletableFuture<>();
    verifications.add(answer);
    return answer;
  }

  @Override
  public CompletionStage<Resolution> resolve(long producerId, PartitionId partition) {
    CompletableFuture<Resolution> answer = new CompletableFuture<>();
    resolutions.add(answer);
    return answer;
  }

  CompletableFuture<Integer> nextVerification() throws InterruptedException {
    return next(verifications);
  }

  CompletableFuture<Resolution> nextResolution() throws InterruptedException {
    return next(resolutions);
  }

  private static <T> T next(BlockingQueue<T> requests) throws InterruptedException {
    T request = requests.poll(60, TimeUnit.SECONDS);
    assertThat(request).as("a request to the coordinator").isNotNull();
    return request;
  }
}
