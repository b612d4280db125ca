package io.floe.http.v1.admin;

import io.floe.api.table.TableVerification;
import io.floe.http.rest.Json;
import io.floe.model.NodeId;
import java.util.List;
import java.util.Objects;

/// A [TableVerification] as the API spells it.
///
/// @param id names the node that runs it, so that any node can find it
public record TableVerificationView(
    String id, String state, long records, List<String> problems, List<String> warnings) {
  /// A node of release 0.4.0 sends no warnings.
  public TableVerificationView {
    warnings = Objects.requireNonNullElse(warnings, List.of());
  }

  static TableVerificationView of(NodeId node, TableVerification run) {
    return new TableVerificationView(
        node.value() + "-" + run.run(),
        Json.word(run.state()),
        run.records(),
        run.problems(),
        run.warnings());
  }

  public boolean hasState(TableVerification.State expected) {
    return state.equals(Json.word(expected));
  }
}
