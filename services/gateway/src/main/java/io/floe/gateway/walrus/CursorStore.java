package io.floe.gateway.walrus;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// Where the cursors of topics are kept.
///
/// Thread-safety: any thread; nothing blocks.
public interface CursorStore {

  /// Where a cursor stands.
  ///
  /// @param offset everything before it has arrived
  /// @param moves how often somebody had moved the cursor by then
  record Place(long offset, long moves) {}

  /// What was saved last for a topic; empty when nothing ever was. Fails when nobody can say now.
  CompletionStage<Optional<Place>> load(String topic);

  /// Every topic for which something was saved.
  CompletionStage<Set<String>> topics();

  /// Saves; the stage completes when it survives any failure that the log survives. Saves of one
  /// topic and epoch are never in flight together.
  ///
  /// @param epoch under which the caller writes the topic; fails when a newer one has saved
  CompletionStage<Void> save(String topic, int epoch, Place place);
}
