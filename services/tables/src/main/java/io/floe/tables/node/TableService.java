package io.floe.tables.node;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.api.spi.TableProvider;
import io.floe.api.table.Tables;
import io.floe.model.InvalidSettingsException;
import io.floe.schemas.SchemaCache;
import io.floe.storage.objects.StoreSettings;
import io.floe.tables.catalog.Catalogs;
import io.floe.tables.health.TableHealth;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.Warehouse;
import io.floe.tables.work.TableContext;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Assembles a node's tables. It is the entry in `META-INF/services`.
public final class TableService implements TableProvider {
  public TableService() {}

  @Override
  public List<String> check(Config config) {
    return InvalidSettingsException.collect(() -> TableSettings.of(config));
  }

  @Override
  public Tables start(LogService node, Config config, Path dataDir) {
    TableSettings settings = TableSettings.of(config);
    NodeHost host = new NodeHost(node);
    Supplier<TableContext> context =
        new Supplier<>() {
          private @Nullable TableContext opened;

          @Override
          public synchronized TableContext get() {
            if (opened == null) {
              opened = open(host, settings, dataDir);
            }
            return opened;
          }
        };
    TableScheduler scheduler = new TableScheduler(host, context, settings.threads());
    TablePreflight preflight = new TablePreflight(host, context);
    host.peers.serve(
        TableCalls.ENDS.handler(host::endsHere),
        TableCalls.READ.handler(host::readHere),
        TableCalls.REPORTS.handler(scheduler::reports),
        TableCalls.CHECK.handler(preflight::checkHere));
    requireNonNull(node.tableMetadata()).providePreflight(preflight);
    TableHealth.register(node, scheduler::localStatuses);
    node.log().onMetadataChange(scheduler::planTick);
    scheduler.planTick();
    return new NodeTables(host, context, new Verifications(node.jobs(), context));
  }

  /// On first use, so that a node without tables loads none of their libraries.
  private static TableContext open(NodeHost host, TableSettings settings, Path dataDir) {
    StoreSettings store = settings.store();
    if (store == null) {
      throw TableFailures.unavailable(
          "a table needs floe.tables.url on every node, and node "
              + host.node.log().nodeId()
              + " has none");
    }
    Warehouse warehouse =
        new Warehouse(store.open(), store.root(), dataDir.resolve("tables-spool"), host.stop);
    Catalogs catalogs = new Catalogs(warehouse, settings.profiles());
    host.node
        .jobs()
        .onClose(
            () -> {
              host.close(); // First, so that no request follows.
              catalogs.close();
              warehouse.store().close();
            });
    return new TableContext(
        host, warehouse, catalogs, new SchemaCache(), TableContext.Limits.DEFAULT);
  }
}
