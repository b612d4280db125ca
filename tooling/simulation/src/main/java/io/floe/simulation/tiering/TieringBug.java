package io.floe.simulation.tiering;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.metadata.core.TieringEvent;
import io.floe.consensus.tiering.TieringRules;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TieringState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Broken rules that the checks must catch.
public enum TieringBug {
  NONE,
  EVICTS_BEFORE_POINT,
  OLD_SWEEP_NUMBER_ACCEPTED,
  STALE_ROOT_ACCEPTED,
  PINS_LISTED_EARLY,
  PIN_NOT_CONFIRMED,
  UNREADABLE_PAGE_COUNTS_AS_EMPTY,
  OFFSETS_EXPORTED_LAST,
  OPEN_TRANSACTIONS_IGNORED,
  COMPACTS_BEYOND_UPLOADS;

  TieringRules rules() {
    return new TieringRules() {
      @Override
      protected boolean exportsOffsetsFirst() {
        return TieringBug.this != OFFSETS_EXPORTED_LAST;
      }

      @Override
      protected boolean listsPinsAfterPoint() {
        return TieringBug.this != PINS_LISTED_EARLY;
      }

      @Override
      protected boolean stopsAtUnreadablePage() {
        return TieringBug.this != UNREADABLE_PAGE_COUNTS_AS_EMPTY;
      }

      @Override
      protected boolean confirmsPin() {
        return TieringBug.this != PIN_NOT_CONFIRMED;
      }

      @Override
      protected boolean awaitsOpenTransactions() {
        return TieringBug.this != OPEN_TRANSACTIONS_IGNORED;
      }
    };
  }

  /// The state by which a command or an eviction is judged.
  MetadataState seen(MetadataState state, @Nullable MetadataCommand command) {
    TieringState now = state.tiering();
    long sweep = now.sweep();
    if (this == OLD_SWEEP_NUMBER_ACCEPTED
        && command instanceof TieringCommand.CommitUploads commit) {
      sweep = commit.objects().getFirst().key().sweep();
    } else if (this != EVICTS_BEFORE_POINT
        || !(command == null || command instanceof TieringCommand.Evict)) {
      return state;
    }
    MetadataState.Draft draft = state.draft();
    draft.tiering =
        new TieringState(
            sweep,
            now.sweepMillis(),
            now.begunPoint(),
            now.token(),
            Long.MAX_VALUE,
            now.points(),
            now.ancestors(),
            now.retired());
    return draft.done();
  }

  Decision decide(MetadataState state, MetadataCommand command) {
    if (this == STALE_ROOT_ACCEPTED && command instanceof TieringCommand.Archive archive) {
      PartitionRecord partition = state.partition(archive.first().partition());
      if (partition != null && archive.entries() < partition.chain().size()) {
        return new Decision.Accepted(
            List.of(
                new TieringEvent.PrefixArchived(
                    archive.first().partition(), archive.entries(), archive.archive())));
      }
    }
    return MetadataMachine.decide(seen(state, command), command);
  }
}
