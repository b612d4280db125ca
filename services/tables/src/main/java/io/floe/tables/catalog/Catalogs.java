package io.floe.tables.catalog;

import io.floe.model.table.TableRecord;
import io.floe.tables.host.Warehouse;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A node's catalogs. A profile is read on each use, so a new password needs no restart.
///
/// Thread-safety: any thread that may block. Errors: `TableException`.
public final class Catalogs implements AutoCloseable {
  private final Warehouse warehouse;
  private final @Nullable Path profiles;
  private final Map<String, ExternalCatalog> external = new ConcurrentHashMap<>();

  public Catalogs(Warehouse warehouse, @Nullable Path profiles) {
    this.warehouse = warehouse;
    this.profiles = profiles;
  }

  public TableCatalog of(TableRecord table) {
    return table.catalog().isEmpty() ? new BuiltInCatalog(warehouse) : external(table.catalog());
  }

  /// A directory for a new table. Polaris accepts only one below the location of its namespace, so
  /// that is the parent if the store contains it.
  ///
  /// @param others their sweeps and drops delete below their locations, so none becomes the parent
  public String newLocation(String catalog, String table, Collection<TableRecord> others) {
    Optional<String> namespace =
        catalog.isEmpty() ? Optional.empty() : external(catalog).namespaceLocation();
    return namespace
        .flatMap(warehouse::directory)
        .filter(
            parent -> others.stream().noneMatch(each -> parent.startsWith(each.location() + "/")))
        .map(parent -> parent + Warehouse.newDirectoryName(table))
        .orElseGet(() -> warehouse.newLocation(table));
  }

  /// Logs in to a catalog, and checks that a table's name is free there.
  ///
  /// @param own the table's record, if it has one
  public void requireUsable(String catalog, String table, @Nullable TableRecord own) {
    if (!catalog.isEmpty()) {
      external(catalog).requireUsable(table, own);
    }
  }

  private ExternalCatalog external(String name) {
    CatalogProfile profile = CatalogProfile.load(profiles, name);
    ExternalCatalog known = external.get(name);
    if (known != null && !known.profile().equals(profile) && external.remove(name, known)) {
      known.disconnect();
    }
    return external.computeIfAbsent(name, _ -> new ExternalCatalog(profile, warehouse));
  }

  @Override
  public void close() {
    external.values().forEach(ExternalCatalog::disconnect);
  }
}
