package io.floe.http.v1.admin;

import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.NodeId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The id of a mirror's or a table's verification: the node that runs it, and its number there.
record VerificationId(NodeId owner, long run) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,9})-(\\d{1,18})");

  /// The one that the variable `run` names.
  static VerificationId of(Call call) {
    Matcher id = TEXT.matcher(call.path("run"));
    NodeId owner = id.matches() ? new NodeId(Integer.parseInt(id.group(1))) : null;
    if (owner == null || call.metadata().node(owner) == null) {
      throw Problem.unknown("verification", call.path("run"));
    }
    return new VerificationId(owner, Long.parseLong(id.group(2)));
  }
}
