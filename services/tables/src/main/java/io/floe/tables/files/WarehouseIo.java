package io.floe.tables.files;

import io.floe.tables.host.Warehouse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;

/// Iceberg's view of the [Warehouse]. Closing it discards the files that are not finished.
///
/// Thread-safety: none for writing.
@SuppressWarnings("serial") // Iceberg serializes a FileIO only for query engines.
public final class WarehouseIo implements FileIO {
  private final Warehouse warehouse;
  private final List<SpooledOutput> outputs = new ArrayList<>();

  public WarehouseIo(Warehouse warehouse) {
    this.warehouse = warehouse;
  }

  @Override
  public InputFile newInputFile(String location) {
    return newInputFile(location, warehouse.sizeBytes(location));
  }

  @Override
  public InputFile newInputFile(String location, long sizeBytes) {
    return new StoredInput(warehouse, location, sizeBytes);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    SpooledOutput output = new SpooledOutput(warehouse, location);
    outputs.add(output);
    return output;
  }

  /// Leaves the file to the sweep, which alone knows that no commit can refer to it.
  @Override
  public void deleteFile(String location) {}

  @Override
  public Map<String, String> properties() {
    return Map.of();
  }

  /// Whether the local disk has refused a write.
  public boolean hasSpoolFailed() {
    return outputs.stream().anyMatch(SpooledOutput::hasSpoolFailed);
  }

  @Override
  public void close() {
    outputs.forEach(SpooledOutput::discard);
  }
}
