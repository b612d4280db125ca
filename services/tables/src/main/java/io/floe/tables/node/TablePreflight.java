package io.floe.tables.node;

import io.floe.api.jobs.Jobs;
import io.floe.api.table.TableMetadataLog;
import io.floe.model.NodeId;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.objects.StoreProbe;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.Warehouse;
import io.floe.tables.work.TableContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Checks, before a table is enabled, that every live node can use the same store and the catalog.
record TablePreflight(NodeHost host, Supplier<TableContext> context)
    implements TableMetadataLog.Preflight {
  private static final Duration TIMEOUT = Duration.ofSeconds(18);

  @Override
  public CompletionStage<Optional<String>> problem(String topic, String catalog) {
    Jobs jobs = host.node.jobs();
    AtomicReference<String> awaited = new AtomicReference<>("the store of floe.tables.url");
    CompletionStage<String> check =
        jobs.run("table-preflight", () -> problemOf(() -> checkAll(topic, catalog, awaited)));
    return jobs.run(
        "table-preflight",
        () ->
            host.await(check, NodeHost.within(TIMEOUT))
                .or(
                    () ->
                        Optional.of(
                            awaited.get() + " did not answer within " + TIMEOUT.toSeconds() + " s"))
                .filter(problem -> !problem.isEmpty()));
  }

  private void checkAll(String topic, String catalog, AtomicReference<String> awaited) {
    Warehouse warehouse = context.get().warehouse();
    TableCalls.Check check =
        new TableCalls.Check(topic, catalog, warehouse.newLocation("preflight"));
    try {
      StoreProbe.run(warehouse.store());
    } catch (ObjectStoreException e) {
      throw TableFailures.unavailable("floe.tables.url cannot be used: " + e.getMessage());
    }
    warehouse.write(check.probe(), ObjectBody.of(new byte[1]));
    try {
      awaited.set(catalog.isEmpty() ? "the store of another node" : "catalog " + catalog);
      List<NodeId> nodes = host.liveNodes();
      Map<NodeId, String> problems =
          host.ask(
              nodes.stream().collect(Collectors.toMap(id -> id, _ -> check)), TableCalls.CHECK);
      for (NodeId id : nodes) {
        String problem =
            problems.getOrDefault(
                id, host.node.log().isLive(id) ? "its table service did not answer" : "");
        if (!problem.isEmpty()) {
          throw TableFailures.unavailable("node " + id + ": " + problem);
        }
      }
    } finally {
      warehouse.delete(check.probe());
    }
  }

  /// Returns this node's problem, or nothing.
  String checkHere(TableCalls.Check check) {
    String store = problemOf(() -> context.get().warehouse().readText(check.probe()));
    return store.isEmpty()
        ? problemOf(
            () ->
                context
                    .get()
                    .catalogs()
                    .requireUsable(
                        check.catalog(),
                        check.table(),
                        host.metadata().tables().byName().get(check.table())))
        : "floe.tables.url must be a store that all nodes share: " + store;
  }

  private static String problemOf(Runnable check) {
    try {
      check.run();
      return "";
    } catch (RuntimeException e) {
      return TableFailures.of(e).getMessage();
    }
  }
}
