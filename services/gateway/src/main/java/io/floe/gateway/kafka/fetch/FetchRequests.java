package io.floe.gateway.kafka.fetch;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.log.Log;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.api.security.Access;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.LeaderWaits;
import io.floe.gateway.kafka.protocol.Partitions;
import io.floe.gateway.kafka.session.FetchPart;
import io.floe.gateway.kafka.session.FetchSessions;
import io.floe.gateway.kafka.session.SessionFetch;
import io.floe.gateway.kafka.silence.SilentNodes;
import io.floe.gateway.network.ResponseMemory;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.security.Acl;
import io.floe.model.security.QuotaKind;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles Fetch requests.
///
/// A fetch first waits for data as a [DelayedFetch]. It then waits for its turn on the connection,
/// so that a connection pins log memory for at most one response, and a [FetchReader] reads it. The
/// fetch session ([FetchSessions], KIP-227) decides which partitions are read and reported.
///
/// Thread-safety: any thread.
public final class FetchRequests implements MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(FetchRequests.class);
  private static final Pace SESSIONS_LOG = Pace.every(Duration.ofMinutes(5)).delayed();

  private final FetchTargets targets;
  private final LeaderWaits leaderWaits;
  private final SilentNodes silentNodes;
  private final GatewaySettings settings;
  private final ResponseMemory memory;
  private final Executor readers;
  private final ScheduledExecutorService timer;
  private final FetchSessions sessions;
  private final Job sessionsLog;
  private FetchSessions.Counts loggedSessions;
  private final Set<DelayedFetch> delayed = ConcurrentHashMap.newKeySet();
  private volatile boolean isShuttingDown;
  private final AtomicReference<@Nullable Set<Acl>> acls = new AtomicReference<>();

  public FetchRequests(
      Log log,
      LeaderWaits leaderWaits,
      SilentNodes silentNodes,
      Access access,
      GatewaySettings settings,
      ResponseMemory memory,
      Executor readers,
      ScheduledExecutorService timer,
      Jobs jobs) {
    this.targets = new FetchTargets(log, new Partitions(log));
    this.leaderWaits = leaderWaits;
    this.silentNodes = silentNodes;
    this.settings = settings;
    this.memory = memory;
    this.readers = readers;
    this.timer = timer;
    this.sessions = new FetchSessions(settings.fetchSessions(), new SecureRandom());
    loggedSessions = sessions.counts();
    sessionsLog = jobs.repeat("kafka-fetch-sessions", SESSIONS_LOG, this::logSessions);
    if (access.isOn()) {
      log.onMetadataChange(() -> follow(log.metadata().security().acls()));
    }
  }

  @SuppressWarnings("ReferenceEquality") // The metadata keeps the identity of unchanged ACLs.
  private void follow(Set<Acl> current) {
    if (acls.getAndSet(current) != current) {
      delayed.forEach(DelayedFetch::reauthorize);
    }
  }

  private void logSessions() {
    FetchSessions.Counts counts = sessions.counts();
    if (!counts.equals(loggedSessions)) {
      loggedSessions = counts;
      LOG.atInfo().log(
          "fetch sessions: {} with {} partitions; {} created, {} evicted, {} refused (cache full) since startup",
          counts.sessions(),
          counts.partitions(),
          counts.created(),
          counts.evicted(),
          counts.refused());
    }
  }

  /// Completes all delayed fetches, and delays no new ones.
  public void beginShutdown() {
    isShuttingDown = true;
    sessionsLog.close();
    delayed.forEach(DelayedFetch::expire);
  }

  public void fetch(Call<FetchRequest> call) {
    // Refuses an unknown level before the request changes its session.
    var _ = ReadLimits.isolation(call.request().data().isolationLevel());
    if (silentNodes.promptsConsumer(call)) {
      // The one error of a whole fetch after which the Java consumer asks for metadata.
      call.answer(FetchResponseBuilder.sessionError(Errors.FETCH_SESSION_TOPIC_ID_ERROR));
      return;
    }
    SessionFetch session =
        sessions.begin(
            call.caller().principal(),
            call.request().data(),
            call.version(),
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    if (session instanceof SessionFetch.Refused(Errors error)) {
      call.answer(FetchResponseBuilder.sessionError(error));
      return;
    }
    // A response of more than a second of the quota would be followed by a long pause.
    double quota =
        call.exchange()
            .session()
            .listener()
            .security()
            .quotas()
            .rate(call.caller(), QuotaKind.FETCH_BYTES);
    int limit = (int) Math.min(settings.fetchBytesMax(), Math.ceil(quota));
    int bytesMax = Math.clamp(call.request().data().maxBytes(), 0, limit);
    long waitMillis = Math.min(call.request().maxWait(), settings.fetchWaitMax().toMillis());
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    BiConsumer<List<FetchPart>, Runnable> delay =
        (parts, onReady) -> delay(call, parts, bytesMax, deadlineNanos, onReady);
    FetchReader reader = new FetchReader(call, session, bytesMax, targets, memory, readers, delay);
    delay.accept(session.parts(), reader::start);
  }

  private void delay(
      Call<FetchRequest> call,
      List<FetchPart> parts,
      int bytesMax,
      long deadlineNanos,
      Runnable onReady) {
    DelayedFetch fetch =
        new DelayedFetch(call, parts, bytesMax, targets, leaderWaits, readers, delayed, onReady);
    long waitMillis = Math.ceilDiv(deadlineNanos - System.nanoTime(), 1_000_000);
    fetch.start(timer, isShuttingDown ? 0 : waitMillis);
    if (isShuttingDown) {
      // beginShutdown() may have run before the fetch was registered.
      fetch.expire();
    }
  }

  @Override
  public void collect(MetricSink sink) {
    sink.value(Metric.CROSS_RACK_SENT_BYTES_TOTAL, (double) targets.crossRackBytes(), "fetch");
  }
}
