package io.floe.tables.catalog;

import io.floe.model.table.TableRecord;
import io.floe.tables.files.WarehouseIo;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.Warehouse;
import io.floe.tables.rows.Columns;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.SessionCatalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.exceptions.RESTException;
import org.apache.iceberg.exceptions.ServiceUnavailableException;
import org.apache.iceberg.rest.HTTPClient;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.RESTSessionCatalog;
import org.apache.iceberg.rest.RESTUtil;
import org.jspecify.annotations.Nullable;

/// An Iceberg REST catalog. It connects on first use, and again after its login has ended.
final class ExternalCatalog implements TableCatalog {
  private static final SessionCatalog.SessionContext SESSION =
      SessionCatalog.SessionContext.createEmpty();

  private final CatalogProfile profile;
  private final Warehouse warehouse;

  /// Closing these ends the requests that are waiting.
  private final Queue<Closeable> connections = new ConcurrentLinkedQueue<>();

  private volatile @Nullable RESTSessionCatalog connected;

  ExternalCatalog(CatalogProfile profile, Warehouse warehouse) {
    this.profile = profile;
    this.warehouse = warehouse;
  }

  CatalogProfile profile() {
    return profile;
  }

  @Override
  public Loaded load(TableRecord table) {
    TableOperations found = find(table.name());
    if (found == null && !table.metadataLocation().isEmpty()) {
      throw TableLayout.changed("its catalog no longer has " + id(table.name()));
    }
    TableOperations operations = found == null ? create(table) : found;
    TableMetadata base = operations.current();
    return new Loaded(
        base,
        next ->
            call(
                _ -> {
                  operations.commit(base, next);
                  return operations.current().metadataFileLocation();
                }));
  }

  /// Errors: if the catalog cannot be used, or has a foreign table of this name.
  ///
  /// @param own the table's record, if it has one
  void requireUsable(String name, @Nullable TableRecord own) {
    TableOperations found = find(name);
    if (found != null && (own == null || !TableLayout.isSameTable(own, found.current()))) {
      throw TableFailures.stopped("catalog " + profile.name() + " already has a table " + id(name));
    }
  }

  private @Nullable TableOperations find(String name) {
    return call(catalog -> {
          try {
            return Optional.of(catalog.loadTable(SESSION, id(name)));
          } catch (NoSuchTableException | NoSuchNamespaceException missing) {
            return Optional.<Table>empty();
          }
        })
        .map(table -> ((HasTableOperations) table).operations())
        .orElse(null);
  }

  /// Creates the namespace if it is missing. Empty if the catalog tells no location for it.
  Optional<String> namespaceLocation() {
    return call(
        catalog -> {
          createNamespace(catalog);
          try {
            return Optional.ofNullable(
                catalog.loadNamespaceMetadata(SESSION, profile.namespace()).get("location"));
          } catch (ForbiddenException | UnsupportedOperationException _) {
            return Optional.<String>empty();
          }
        });
  }

  private void createNamespace(RESTSessionCatalog catalog) {
    if (!catalog.namespaceExists(SESSION, profile.namespace())) {
      catalog.createNamespace(SESSION, profile.namespace());
    }
  }

  /// Creates the table at the location in its record, which is the only one that Floe deletes
  /// below.
  ///
  /// Nessie ignores the location of a table that it creates, but keeps that of a metadata file that
  /// it registers. Either request fails if the name is taken, so workers may race.
  private TableOperations create(TableRecord table) {
    boolean isRegistered =
        call(
            catalog -> {
              createNamespace(catalog);
              return choosesLocation(catalog, table);
            });
    String file = isRegistered ? new BuiltInCatalog(warehouse).writeEmpty(table) : null;
    Table created =
        call(
            catalog ->
                file == null
                    ? builder(catalog, table).create()
                    : catalog.registerTable(SESSION, id(table.name()), file));
    return ((HasTableOperations) created).operations();
  }

  /// Asks by a staged creation, which is never committed. Creating the table to find out would need
  /// a drop afterwards, and a late drop could remove the table that another worker has filled.
  private boolean choosesLocation(RESTSessionCatalog catalog, TableRecord table) {
    try {
      return !TableLayout.isAt(
          table, builder(catalog, table).createTransaction().table().location());
    } catch (RESTException | IllegalArgumentException | UnsupportedOperationException e) {
      if (e instanceof ServiceUnavailableException || e.getCause() instanceof IOException) {
        throw e;
      }
      // Not every catalog can stage a table, and they refuse with different statuses.
      return false;
    }
  }

  private Catalog.TableBuilder builder(RESTSessionCatalog catalog, TableRecord table) {
    return catalog
        .buildTable(SESSION, id(table.name()), Columns.INITIAL)
        .withPartitionSpec(TableLayout.spec(table))
        .withLocation(table.location())
        .withProperties(TableLayout.properties(table));
  }

  @Override
  public void drop(TableRecord table) {
    TableOperations found = find(table.name());
    if (found != null && TableLayout.isSameTable(table, found.current())) {
      var _ = call(catalog -> catalog.dropTable(SESSION, id(table.name())));
    }
  }

  @Override
  public boolean needsMaintenance() {
    return profile.needsMaintenance();
  }

  private TableIdentifier id(String name) {
    return TableIdentifier.of(profile.namespace(), name);
  }

  private <T> T call(Function<RESTSessionCatalog, T> request) {
    try {
      return request.apply(connect());
    } catch (RuntimeException e) {
      if (hasLoginEnded(e) || e instanceof IllegalStateException || connected == null) {
        disconnect();
      }
      String reason =
          e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause().getMessage());
      throw TableFailures.unavailable(
          "catalog %s at %s: %s".formatted(profile.name(), profile.uri(), profile.redact(reason)));
    }
  }

  /// A catalog may answer an expired token with status 419, which Iceberg's client reports only in
  /// the text of a general exception.
  private static boolean hasLoginEnded(RuntimeException failure) {
    return failure instanceof NotAuthorizedException
        || (failure instanceof RESTException
            && String.valueOf(failure.getMessage()).contains("(code: 419,"));
  }

  private synchronized RESTSessionCatalog connect() {
    RESTSessionCatalog catalog = connected;
    if (catalog == null) {
      // With Floe's own FileIO, no library searches for credentials.
      catalog = new RESTSessionCatalog(this::client, (_, _) -> new WarehouseIo(warehouse));
      connections.add(catalog);
      catalog.initialize(profile.name(), profile.clientProperties());
      connected = catalog;
    }
    return catalog;
  }

  /// The server's configuration cannot send the login to another address.
  private RESTClient client(Map<String, String> merged) {
    RESTClient client =
        HTTPClient.builder(profile.clientProperties())
            .uri(profile.uri())
            .withHeaders(RESTUtil.configHeaders(merged))
            .build();
    connections.add(client);
    if (warehouse.stop().isStopped()) {
      throw TableFailures.unavailable(TableFailures.STOPPING);
    }
    return client;
  }

  void disconnect() {
    connected = null;
    for (Closeable each = connections.poll(); each != null; each = connections.poll()) {
      try {
        each.close();
      } catch (IOException _) {
        // It is not used again.
      }
    }
  }
}
