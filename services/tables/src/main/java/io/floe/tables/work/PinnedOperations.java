package io.floe.tables.work;

import io.floe.tables.files.TableFileNames;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/// Collects Iceberg's updates in memory, on top of one loaded version.
///
/// Iceberg's own operations refresh before they commit, and apply the update to what they find. A
/// deposed worker would then append records that its successor has already committed.
final class PinnedOperations implements TableOperations {
  private final FileIO io;
  private final long sequenceNumber;
  private TableMetadata staged;

  PinnedOperations(TableMetadata base, FileIO io) {
    this.io = io;
    sequenceNumber = base.nextSequenceNumber();
    staged = base;
  }

  void update(UnaryOperator<TableMetadata.Builder> change) {
    staged = change.apply(TableMetadata.buildFrom(staged)).build();
  }

  @Override
  public TableMetadata current() {
    return staged;
  }

  @Override
  public TableMetadata refresh() {
    return staged;
  }

  @Override
  public void commit(TableMetadata base, TableMetadata next) {
    staged = next;
  }

  @Override
  public FileIO io() {
    return io;
  }

  @Override
  public String metadataFileLocation(String name) {
    return TableFileNames.of(staged.location(), "metadata", sequenceNumber, name);
  }

  @Override
  public LocationProvider locationProvider() {
    return LocationProviders.locationsFor(staged.location(), Map.of());
  }
}
