package io.floe.http.v1.admin;

import io.floe.api.table.TableVerification;
import io.floe.http.rest.Json;
import io.floe.model.NodeId;
import java.util.List;

/// A [TableVerification] as the API spells it.
///
/// @param id names the node that runs it, so that any node can find it
public record TableVerificationView(String id, String state, long records, List<String> problems) {
  static TableVerificationView of(NodeId node, TableVerification run) {
    return new TableVerificationView(
        node.value() + "-" + run.run(), Json.word(run.state()), run.records(), run.problems());
  }

  public boolean hasState(TableVerification.State expected) {
    return state.equals(Json.word(expected));
  }
}
