package io.floe.http.v1.transactions;

import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Lists and describes transactional ids.
public final class TransactionRoutes {
  /// Stands in the path for an id that the parameter `id` gives.
  private static final String PLACEHOLDER = "-";

  private static final List<String> STATES =
      Arrays.stream(TransactionState.values()).map(TransactionState::label).toList();

  private TransactionRoutes() {}

  /// @param ageSeconds of the open transaction; null without one
  record Summary(
      String id,
      String state,
      long producerId,
      int producerEpoch,
      int timeoutMillis,
      @Nullable Double ageSeconds) {
    static Summary of(TransactionDescription found) {
      long ageMillis = Math.max(0, System.currentTimeMillis() - found.startMillis());
      return new Summary(
          found.transactionalId(),
          found.state().label(),
          found.producer().id(),
          found.producer().epoch(),
          found.timeoutMillis(),
          found.state().isOpen() && found.startMillis() >= 0 ? ageMillis / 1000.0 : null);
    }
  }

  record Details(
      String id,
      String state,
      long producerId,
      int producerEpoch,
      int timeoutMillis,
      @Nullable Double ageSeconds,
      List<Partition> partitions) {}

  record Partition(String topic, int partition) {}

  public static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            "/v1/transactions",
            Rule.ANY_CALLER,
            TransactionRoutes::list,
            "search",
            "state",
            "open",
            "after",
            "limit"),
        Route.of(
            "GET",
            "/v1/transactions/{transaction}",
            call -> call.require(AclOperation.DESCRIBE, Resource.transactionalId(id(call))),
            TransactionRoutes::describe,
            "id"));
  }

  private static ApiResponse list(Call call) {
    String state = call.query("state");
    if (state != null && !STATES.contains(state)) {
      throw Problem.invalid(
          "state", "must be one of " + String.join(", ", STATES) + ", not " + Problem.quote(state));
    }
    String search = Objects.requireNonNullElse(call.query("search"), "").toLowerCase(Locale.ROOT);
    boolean isOpenOnly = call.queryFlag("open");
    List<TransactionDescription> found =
        Await.read(call.node().transactions().list(call.caller())).stream()
            .filter(each -> state == null || each.state().label().equals(state))
            .filter(each -> !isOpenOnly || each.state().isOpen())
            .filter(each -> each.transactionalId().toLowerCase(Locale.ROOT).contains(search))
            .toList();
    return ApiResponse.ok(
        Page.byName(call, found, TransactionDescription::transactionalId).map(Summary::of));
  }

  private static ApiResponse describe(Call call) {
    String id = id(call);
    TransactionDescription found =
        Await.read(call.node().transactions().describe(call.caller(), id))
            .orElseThrow(() -> Problem.unknown("transaction", id));
    Summary summary = Summary.of(found);
    return ApiResponse.ok(
        new Details(
            summary.id(),
            summary.state(),
            summary.producerId(),
            summary.producerEpoch(),
            summary.timeoutMillis(),
            summary.ageSeconds(),
            partitions(found, call.metadata())));
  }

  /// Without those of deleted topics.
  private static List<Partition> partitions(TransactionDescription found, MetadataState state) {
    List<Partition> partitions = new ArrayList<>();
    for (PartitionId partition : found.partitions()) {
      TopicRecord topic = state.topic(partition.topic());
      if (topic != null) {
        partitions.add(new Partition(topic.name(), partition.index()));
      }
    }
    partitions.sort(Comparator.comparing(Partition::topic).thenComparingInt(Partition::partition));
    return partitions;
  }

  private static String id(Call call) {
    String id = call.query("id");
    if (id == null) {
      return call.path("transaction");
    }
    if (!call.path("transaction").equals(PLACEHOLDER)) {
      throw Problem.invalid("id", "needs a path with '-' in place of the transactional id");
    }
    if (id.isEmpty()) {
      throw Problem.invalid("id", "must not be empty");
    }
    return id;
  }
}
