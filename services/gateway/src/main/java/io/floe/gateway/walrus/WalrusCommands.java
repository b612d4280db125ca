package io.floe.gateway.walrus;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.TopicSpec;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.Log;
import io.floe.api.peer.LeaderOutcome;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries out commands of clients, whichever node writes the topic.
///
/// Thread-safety: any thread that may block.
final class WalrusCommands {
  /// Topics of Floe itself begin so.
  private static final String INTERNAL = "__";

  private final Log log;
  private final Admin admin;
  private final Jobs jobs;
  private final WalrusSettings settings;
  private final WriterRoute route;
  private final ProducerSessions sessions;
  private final Counters counters;
  private final Connections connections;
  private final CommandAccess access;

  WalrusCommands(
      LogService node, WalrusSettings settings, WriterRequestHandler here, Counters counters) {
    this.log = node.log();
    this.admin = node.admin();
    this.jobs = node.jobs();
    this.access = new CommandAccess(node.security(), node.log());
    this.settings = settings;
    this.counters = counters;
    this.connections = here.connections();
    this.route = here.route();
    this.sessions = new ProducerSessions(log);
  }

  /// The connections to this node; each begins and ends there.
  Connections connections() {
    return connections;
  }

  /// To be called about once a second.
  void sweep() {
    sessions.sweep();
  }

  /// For how many milliseconds a command must wait for its caller's quota.
  long pauseMillis(Caller caller, WalrusCommand command) {
    return access.pauseMillis(caller, command);
  }

  /// Authorizes a command and carries it out.
  ///
  /// @param sequence of the connection's calls, larger each time it is asked
  /// @param receipts the last record of each topic that the connection has received
  Reply execute(
      Caller caller,
      WalrusCommand command,
      Holder holder,
      AtomicLong sequence,
      Map<TopicId, Delivery> receipts) {
    Reply denial = access.check(caller, command);
    if (denial != null) {
      return denial;
    }
    Reply reply =
        switch (command) {
          case WalrusCommand.Register register -> register(caller, register.topic());
          case WalrusCommand.Put put -> put(caller, put.topic(), put.payload());
          case WalrusCommand.Get get -> get(caller, get.topic(), holder, sequence, receipts);
          case WalrusCommand.State state -> state(state.topic());
          case WalrusCommand.Metrics metrics ->
              metrics.isOfFloe() ? Reply.text(counters.json()) : metrics(caller);
          case WalrusCommand.Fetch fetch -> fetch(caller, fetch);
          case WalrusCommand.Invalid invalid -> Reply.error(invalid.error());
        };
    denial = access.checkAgain(caller, command);
    if (denial == null) {
      return reply;
    }
    if (reply.delivery() != null) {
      settle(holder, reply.delivery(), false);
    }
    return denial;
  }

  private long deadline() {
    return System.nanoTime() + settings.commandTimeout().toNanos();
  }

  private @Nullable TopicRecord topic(String name) {
    return log.metadata().topic(name);
  }

  private static @Nullable Reply problem(String name, @Nullable TopicRecord topic) {
    if (topic == null) {
      return Reply.error("unknown topic " + name);
    }
    if (name.startsWith(INTERNAL)) {
      return Reply.error("topic " + name + " belongs to Floe itself");
    }
    return topic.partitions().size() == 1
        ? null
        : Reply.error(
            "topic "
                + name
                + " has "
                + topic.partitions().size()
                + " partitions, this protocol knows only one");
  }

  private Reply register(Caller caller, String name) {
    if (name.startsWith(INTERNAL)) {
      return Reply.error("topic names that begin with " + INTERNAL + " belong to Floe itself");
    }
    if (topic(name) != null) {
      return Reply.ok();
    }
    TreeMap<String, String> configs = new TreeMap<>();
    configs.put(TopicConfigs.FLOE_SEGMENT_RECORDS.name(), Long.toString(settings.segmentRecords()));
    configs.put(TopicConfigs.FLOE_WRITER_ROTATION.name(), TopicConfigs.AT_EACH_ROLL);
    // Walrus deletes nothing, and its clients have no word for what is gone unread.
    configs.put(TopicConfigs.RETENTION_MS.name(), "-1");
    // The cluster's defaults of these two would delete records, or refuse them for lack of a key.
    Stream.of(TopicConfigs.RETENTION_BYTES, TopicConfigs.CLEANUP_POLICY)
        .filter(config -> log.metadata().topicDefaults().containsKey(config.name()))
        .forEach(config -> configs.put(config.name(), config.defaultValue()));
    String reserved = log.metadata().mirrors().reservation(name);
    if (reserved != null) {
      return Reply.error(reserved);
    }
    TopicSpec spec = TopicSpec.of(name, 1, settings.replicationFactor(), configs);
    CompletableFuture<AdminResult> created =
        admin.createTopic(caller, spec, false).toCompletableFuture();
    try {
      return switch (created.get(settings.commandTimeout().toNanos(), TimeUnit.NANOSECONDS)) {
        case AdminResult.Done _ -> {
          access.charge(caller, QuotaKind.PARTITION_MUTATIONS, 1);
          yield Reply.ok();
        }
        case AdminResult.Refused refused ->
            refused.reason() == AdminResult.Reason.TOPIC_EXISTS && topic(name) != null
                ? Reply.ok()
                : Reply.error(refused.message());
      };
    } catch (TimeoutException e) {
      return Reply.error("raft propose timed out");
    } catch (ExecutionException e) {
      return Reply.error("forwarded metadata failed: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Reply.error("raft propose timed out");
    }
  }

  private Reply put(Caller caller, String name, ByteBuffer payload) {
    TopicRecord topic = topic(name);
    Reply problem = problem(name, topic);
    if (problem != null || topic == null) {
      return problem == null ? Reply.error("unknown topic " + name) : problem;
    }
    access.charge(caller, QuotaKind.PRODUCE_BYTES, payload.remaining());
    long deadlineNanos = deadline();
    ProducerSessions.Session session = sessions.borrow(caller, topic.id());
    ByteBuffer batch = session.batch(payload, log.clock().now().latestMillis());
    LeaderOutcome<WriterReply> outcome =
        route.ask(
            topic.id(),
            () -> new WriterRequest.Append(topic.id(), batch.duplicate()),
            session.isIdempotent(),
            deadlineNanos);
    return switch (outcome) {
      case LeaderOutcome.Answered<WriterReply>(WriterReply.Done _, _) -> {
        sessions.giveBack(session, true);
        counters.puts.increment();
        counters.putBytes.add(payload.remaining());
        yield Reply.ok();
      }
      // The session is not given back: its sequence may be what was refused.
      case LeaderOutcome.Answered<WriterReply>(WriterReply.Failed failed, boolean followsUnknown)
          when !followsUnknown ->
          Reply.error(failed.message());
      case LeaderOutcome.NotDone<WriterReply>(String reason) -> {
        sessions.giveBack(session, false);
        yield Reply.error("forward append failed: " + reason);
      }
      default -> Reply.error("forward append failed: RPC error: Request timeout; it may be stored");
    };
  }

  /// Hands out the next record of a topic.
  private Reply get(
      Caller caller,
      String name,
      Holder holder,
      AtomicLong sequence,
      Map<TopicId, Delivery> receipts) {
    TopicRecord topic = topic(name);
    Reply problem = problem(name, topic);
    if (problem != null || topic == null) {
      return problem == null ? Reply.error("unknown topic " + name) : problem;
    }
    Delivery last = receipts.get(topic.id());
    long receipt = last == null ? WriterRequest.NO_RECEIPT : last.offset();
    long moves = last == null ? 0 : last.moves();
    WriterReply reply =
        route.ask(
            topic.id(),
            () ->
                new WriterRequest.Get(
                    topic.id(), holder, sequence.incrementAndGet(), receipt, moves),
            deadline());
    return switch (reply) {
      case WriterReply.Found record -> {
        counters.gets.increment();
        access.charge(caller, QuotaKind.FETCH_BYTES, record.payload().remaining());
        yield Reply.payload(
            "", record.payload(), new Delivery(topic.id(), record.offset(), record.moves()));
      }
      case WriterReply.Nothing _ -> {
        counters.emptyGets.increment();
        yield Reply.empty();
      }
      case WriterReply.Failed(String message) -> Reply.error(message);
      case WriterReply.NotNow(String message) ->
          Reply.error("RPC error: Request timeout: " + message);
      case WriterReply.Unknown(String message) ->
          Reply.error("RPC error: Request timeout: " + message);
      case WriterReply.Done _ -> Reply.error("RPC error: an answer to something else");
    };
  }

  /// Tells the writer that a record has arrived, or will not. Blocks until it knows, or for as long
  /// as a command may take; whoever cannot be told finds out that the connection is gone.
  void settle(Holder holder, Delivery delivery, boolean isReceived) {
    if (!isReceived) {
      counters.unreceived.increment();
    }
    var _ =
        route.ask(
            delivery.topic(),
            () ->
                new WriterRequest.Settle(
                    delivery.topic(), holder, delivery.offset(), delivery.moves(), isReceived),
            deadline());
  }

  /// Sends a receipt in the background. The result never fails.
  CompletableFuture<?> sendReceipt(Holder holder, Delivery delivery) {
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    try {
      jobs.run("walrus-receipt")
          .execute(
              () -> {
                try {
                  settle(holder, delivery, true);
                } finally {
                  ended.complete(true);
                }
              });
    } catch (RejectedExecutionException _) {
      ended.complete(false); // The record is delivered again.
    }
    return ended;
  }

  private Reply fetch(Caller caller, WalrusCommand.Fetch fetch) {
    TopicRecord topic = topic(fetch.topic());
    Reply problem = problem(fetch.topic(), topic);
    if (problem != null || topic == null) {
      return problem == null ? Reply.error("unknown topic " + fetch.topic()) : problem;
    }
    WriterReply reply =
        route.ask(
            topic.id(),
            () -> new WriterRequest.Fetch(topic.id(), fetch.segment(), fetch.offset()),
            deadline());
    return switch (reply) {
      case WriterReply.Found record -> {
        access.charge(caller, QuotaKind.FETCH_BYTES, record.payload().remaining());
        yield Reply.payload(record.offset() + 1 + " ", record.payload(), null);
      }
      case WriterReply.Nothing _ -> Reply.empty();
      case WriterReply.Failed(String message) -> Reply.error(message);
      case WriterReply.NotNow(String message) ->
          Reply.error("RPC error: Request timeout: " + message);
      case WriterReply.Unknown(String message) ->
          Reply.error("RPC error: Request timeout: " + message);
      case WriterReply.Done _ -> Reply.error("RPC error: an answer to something else");
    };
  }

  private Reply state(String name) {
    TopicRecord topic = topic(name);
    return topic == null ? Reply.error("unknown topic " + name) : Reply.text(StateReply.of(topic));
  }

  private Reply metrics(Caller caller) {
    try {
      ClusterView view =
          admin
              .cluster(caller)
              .toCompletableFuture()
              .get(settings.commandTimeout().toNanos(), TimeUnit.NANOSECONDS);
      return Reply.text(MetricsReply.of(log.nodeId(), view, log.metadata()));
    } catch (ExecutionException | TimeoutException e) {
      return Reply.error("metrics are not available now");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Reply.error("metrics are not available now");
    }
  }
}
