package io.floe.http.rest;

import io.floe.api.Caller;
import io.floe.api.admin.tunnel.RouteService;
import io.floe.api.jobs.Jobs;
import io.floe.api.metrics.RequestMetrics;
import io.floe.model.bytes.MalformedBytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Admits the requests that arrive on the Kafka listener, and runs each on a virtual thread.
///
/// The limits are those of `floe.http`. They are counted apart from the HTTP listener's, so that a
/// busy listener does not lock operators out of the other.
///
/// Thread-safety: any thread.
public final class TunnelEndpoint implements RouteService {
  /// What requests may take, as `reference.conf` describes it.
  public record Bounds(
      int requestsMax, int headerBytesMax, int bodyBytesMax, int requestMemoryBytes) {}

  private final Api api;
  private final Executor threads;
  private final Bounds bounds;
  private final Semaphore requests;
  private final Semaphore freeBytes;
  private volatile @Nullable String closedBecause;

  public TunnelEndpoint(Api api, Jobs jobs, Bounds bounds) {
    this.api = api;
    this.threads = jobs.run("route-request");
    this.bounds = bounds;
    this.requests = new Semaphore(bounds.requestsMax());
    this.freeBytes = new Semaphore(bounds.requestMemoryBytes());
  }

  /// Refuses new requests with status 503. Those in progress go on.
  public void close(String reason) {
    closedBecause = reason;
  }

  @Override
  public CompletionStage<Response> call(Caller caller, ByteBuffer payload) {
    ApiRequest request;
    try {
      request = decode(caller, payload);
      admit(request);
    } catch (Problem problem) {
      return CompletableFuture.completedStage(encode(api.refuse(problem, caller)));
    }
    // Cancelling the result must not cancel the task, which returns the permits.
    CompletableFuture<Response> result = new CompletableFuture<>();
    try {
      var _ =
          CompletableFuture.supplyAsync(
                  () -> run(request.abandonedIf(result::isCancelled)), threads)
              .handle(
                  (response, failure) ->
                      failure == null
                          ? result.complete(response)
                          : result.completeExceptionally(failure));
    } catch (RejectedExecutionException _) {
      release(request);
      result.complete(encode(api.refuse(Problem.unavailable("the node is stopping"), caller)));
    }
    return result;
  }

  private static ApiRequest decode(Caller caller, ByteBuffer payload) {
    byte[] bytes = new byte[payload.remaining()];
    payload.get(bytes);
    try {
      return TunnelCodec.decodeRequest(caller, bytes);
    } catch (MalformedBytes e) {
      throw new Problem(400, "malformed-request", "the request is malformed: " + e.getMessage());
    }
  }

  /// Takes a permit and the memory of the body, which [#release] returns.
  private void admit(ApiRequest request) {
    String reason = closedBecause;
    if (reason != null) {
      throw Problem.unavailable(reason);
    }
    String head = request.method() + request.target() + request.mediaType();
    if (head.getBytes(StandardCharsets.UTF_8).length > bounds.headerBytesMax()) {
      throw Problem.headersTooLarge(414, bounds.headerBytesMax());
    }
    if (request.body().length > bounds.bodyBytesMax()) {
      throw Problem.bodyTooLarge(bounds.bodyBytesMax());
    }
    if (!requests.tryAcquire()) {
      throw Problem.tooManyRequests(bounds.requestsMax());
    }
    if (!freeBytes.tryAcquire(request.body().length)) {
      requests.release();
      throw Problem.requestMemoryFull(bounds.requestMemoryBytes());
    }
  }

  private Response run(ApiRequest request) {
    try {
      return encode(api.handleFromKafka(request));
    } finally {
      release(request);
    }
  }

  private void release(ApiRequest request) {
    freeBytes.release(request.body().length);
    requests.release();
  }

  private static Response encode(ApiResponse response) {
    return new Response(
        ByteBuffer.wrap(TunnelCodec.encodeResponse(response)),
        response.status() < 400 ? RequestMetrics.NO_ERROR : Integer.toString(response.status()));
  }
}
