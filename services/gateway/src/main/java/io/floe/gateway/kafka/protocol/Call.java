package io.floe.gateway.kafka.protocol;

import io.floe.api.Caller;
import io.floe.gateway.kafka.access.Rights;
import io.floe.gateway.network.Answer;
import io.floe.gateway.network.Exchange;
import io.floe.model.security.QuotaKind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One parsed request and the way to answer it.
///
/// Responses leave in the order of their requests, so a request without one blocks its connection
/// for ever. Futures and executors swallow what their tasks throw. A handler therefore continues on
/// another thread, or later, only through the methods of this class, which turn every exception and
/// error into a response. `ArchitectureTest` enforces this.
///
/// Thread-safety: any thread.
///
/// @param exchange place of the answer on the connection, owner of the request's bytes
/// @param context version, client and correlation id
/// @param rights what the caller may do with this request
/// @param time is charged for every step that runs through this class
public record Call<R extends AbstractRequest>(
    Exchange exchange, RequestContext context, R request, Rights rights, RequestTime time) {
  private static final Logger LOG = LoggerFactory.getLogger(Call.class);

  /// This call, for the handler of its request's type.
  public <T extends AbstractRequest> Call<T> as(T typed) {
    return new Call<>(exchange, context, typed, rights, time);
  }

  /// On whose behalf the request calls the node API.
  public Caller caller() {
    return exchange.caller();
  }

  /// Name of the listener that the client came through. It is told only that listener's addresses.
  public String listener() {
    return exchange.listener();
  }

  public short version() {
    return context.header.apiVersion();
  }

  /// Charges the caller's quota, and throttles the client if that exceeds it.
  ///
  /// @param amount 0 only checks
  /// @return whether the client is throttled
  public boolean charge(QuotaKind kind, long amount) {
    long millis = exchange.session().listener().security().quotas().charge(caller(), kind, amount);
    exchange.throttle(millis);
    return millis > 0;
  }

  public void answer(AbstractResponse response) {
    answer(response, () -> {});
  }

  /// Answers with bytes that lie elsewhere.
  ///
  /// @param release run once when the response was sent or dropped
  public void answer(AbstractResponse response, Runnable release) {
    time.answering();
    if (exchange.throttleMillis() > 0) {
      response.maybeSetThrottleTimeMs(exchange.throttleMillis());
    }
    exchange.answer(
        new Answer.Message(
            context.buildResponseSend(response), release, ResponseErrors.label(response)));
  }

  /// Answers on the network thread when it is this request's turn: for responses that are made on
  /// threads of the log, which have better things to do than to serialize, and for those that are
  /// much larger than their request, of which a client that does not read must hold one at most.
  public void answerInTurn(Supplier<AbstractResponse> response) {
    inTurn(() -> answer(response.get()));
  }

  /// Answers in turn when the stage completes, with an error response if it fails.
  public <T> void answerWhen(CompletionStage<T> stage, Function<T, AbstractResponse> response) {
    whenComplete(
        stage,
        (result, failure) -> {
          if (failure == null) {
            answerInTurn(() -> response.apply(result));
          } else {
            fail(failure);
          }
        });
  }

  /// Answers in turn when all parts of the response are complete.
  public <T> void answerWhenAll(
      List<CompletableFuture<T>> parts, Function<List<T>, AbstractResponse> response) {
    answerWhen(
        CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)),
        _ -> response.apply(parts.stream().map(CompletableFuture::join).toList()));
  }

  /// Continues when the stage completes, on the thread that completes it.
  public <T> void whenComplete(
      CompletionStage<T> stage, BiConsumer<T, @Nullable Throwable> action) {
    var _ = stage.whenComplete((result, failure) -> run(() -> action.accept(result, failure)));
  }

  /// Continues on the network thread when all earlier responses have been sent.
  public void inTurn(Runnable action) {
    exchange.whenFirst(() -> run(action));
  }

  /// Continues on the network thread if there is no response at the deadline.
  public void onDeadline(long deadlineNanos, Runnable action) {
    exchange.onDeadline(deadlineNanos, () -> run(action));
  }

  /// Continues on a thread of the executor. The request fails if the executor rejects the task.
  public void runOn(Executor executor, Runnable action) {
    run(() -> executor.execute(() -> run(action)));
  }

  /// Runs one step of the handler on this thread. The request fails if the step throws.
  public void run(Runnable action) {
    try {
      time.measure(action);
    } catch (RuntimeException | Error e) {
      // Errors too: a codec that cannot be linked or a failed direct allocation ends no process.
      fail(e);
    }
  }

  /// Refuses the whole request.
  public void refuse(Throwable error) {
    AbstractResponse response = request.getErrorResponse(error);
    if (response == null) {
      exchange.answer(
          new Answer.Hangup(
              Errors.forException(error).name(),
              "no error response for " + context.header.apiKey()));
    } else {
      answer(response);
    }
  }

  /// Sends an error response, or closes the connection if even that cannot be encoded.
  private void fail(Throwable failure) {
    ApiError denial = KafkaErrors.denial(failure);
    Throwable cause = denial == null ? Errors.maybeUnwrapException(failure) : denial.exception();
    try {
      if (!(cause instanceof ApiException)) {
        LOG.atError()
            .addKeyValue("peer", exchange.connectionId())
            .addKeyValue("request", context.header.apiKey())
            .setCause(cause)
            .log("a request failed");
      }
      refuse(cause);
    } catch (RuntimeException | Error e) {
      exchange.answer(
          new Answer.Hangup(
              Errors.UNKNOWN_SERVER_ERROR.name(), "an error response could not be encoded: " + e));
    }
  }
}
