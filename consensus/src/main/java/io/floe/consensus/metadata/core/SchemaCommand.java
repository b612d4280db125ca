package io.floe.consensus.metadata.core;

import io.floe.model.metadata.MetadataState;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRules;
import java.util.List;

/// Changes the schema registry.
///
/// @param checkedRevision of the registry, against which the proposer has checked the change
public record SchemaCommand(SchemaChange change, long checkedRevision) implements MetadataCommand {
  /// Every refusal is a conflict, because the proposer has run the same rules on its revision.
  Decision decide(MetadataState state) {
    try {
      SchemaChange decided = SchemaRules.decide(state.schemas(), change, checkedRevision);
      return new Decision.Accepted(decided == null ? List.of() : List.of(new SchemaEvent(decided)));
    } catch (SchemaRefusal refusal) {
      return new Decision.Refused(new Refusal(Refusal.Reason.CONFLICT, refusal.text()));
    }
  }
}
