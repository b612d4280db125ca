package io.floe.simulation.tiering;

import io.floe.consensus.compaction.CompactionRules;
import io.floe.consensus.tiering.TieringRules;

/// Broken rules that the checks must catch.
public enum TieringBug {
  NONE,
  EVICTS_BEFORE_POINT,
  EVICTS_DAMAGED_OBJECT,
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
      public boolean evictsOnlyListed() {
        return TieringBug.this != EVICTS_BEFORE_POINT;
      }

      @Override
      protected boolean evictsOnlyIntact() {
        return TieringBug.this != EVICTS_DAMAGED_OBJECT;
      }

      @Override
      protected boolean refusesSweptUploads() {
        return TieringBug.this != OLD_SWEEP_NUMBER_ACCEPTED;
      }

      @Override
      protected boolean refusesStaleArchives() {
        return TieringBug.this != STALE_ROOT_ACCEPTED;
      }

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

  CompactionRules compactionRules() {
    return new CompactionRules() {
      @Override
      protected boolean staysWithinUploads() {
        return TieringBug.this != COMPACTS_BEYOND_UPLOADS;
      }
    };
  }
}
