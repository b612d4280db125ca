package io.floe.http.v1.admin;

import io.floe.api.table.TableStatus;
import io.floe.http.rest.Json;
import io.floe.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [TableStatus] as the API spells it.
///
/// @param catalog null for the built-in one
/// @param location null until the table is registered
public record TableView(
    String name,
    String mode,
    @Nullable String catalog,
    @Nullable String location,
    String state,
    @Nullable String problem,
    @Nullable Integer worker,
    long lagRecords,
    long lagMillis,
    TableStatus.@Nullable Contents contents,
    List<TableStatus.Partition> partitions) {

  static TableView of(TableStatus status) {
    NodeId worker = status.worker();
    return new TableView(
        status.name(),
        status.mode().setting(),
        status.catalog().isEmpty() ? null : status.catalog(),
        status.location().isEmpty() ? null : status.location(),
        Json.word(status.state()),
        status.problem(),
        worker == null ? null : worker.value(),
        status.lag(),
        status.lagMillis(),
        status.contents(),
        status.partitions());
  }

  public boolean hasState(TableStatus.State expected) {
    return state.equals(Json.word(expected));
  }
}
