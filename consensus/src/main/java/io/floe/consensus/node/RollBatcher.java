package io.floe.consensus.node;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges the rolls of a node's writers into few metadata entries, as a group commit does: those
/// that arrive while one entry is proposed form the next. A lone roll waits for nothing.
///
/// Thread-safety: none.
///
/// @param <A> identifies who waits for a roll
public final class RollBatcher<A> {
  /// No effect may call the batcher.
  public interface Effects<A> {
    /// Must lead to [RollBatcher#answered] or [RollBatcher#timedOut].
    void propose(MetadataCommand.SealAndOpen command);

    /// Tells a writer what its roll alone would have been answered.
    void answer(A writer, CommandResult result, List<MetadataEvent> events);

    /// Tells a writer to look up the outcome in the metadata.
    void unknown(A writer);
  }

  private record Roll<A>(SealAndOpenItem item, A writer) {}

  private final Effects<A> effects;
  private final List<Roll<A>> waiting = new ArrayList<>();
  private List<Roll<A>> proposed = List.of();

  public RollBatcher(Effects<A> effects) {
    this.effects = effects;
  }

  public void add(SealAndOpenItem item, A writer) {
    waiting.add(new Roll<>(item, writer));
    if (proposed.isEmpty()) {
      proposeNext();
    }
  }

  /// A refusal of the whole entry has the reason of its first item, which proves nothing about the
  /// others.
  public void answered(CommandResult result, List<MetadataEvent> events) {
    for (int i = 0; i < proposed.size(); i++) {
      Roll<A> roll = proposed.get(i);
      CommandResult refused = refusalOf(roll.item.segment(), events);
      if (refused != null) {
        effects.answer(roll.writer, refused, List.of());
      } else if (i > 0 && result instanceof CommandResult.Refused) {
        effects.unknown(roll.writer);
      } else {
        effects.answer(roll.writer, result, events);
      }
    }
    proposeNext();
  }

  public void timedOut() {
    proposed.forEach(roll -> effects.unknown(roll.writer));
    proposeNext();
  }

  /// A writer that has repeated its roll has two items in the entry, and the applied one counts.
  private static @Nullable CommandResult refusalOf(SegmentId segment, List<MetadataEvent> events) {
    for (MetadataEvent event : events) {
      if (event instanceof MetadataEvent.SegmentsSealedAndOpened sealed) {
        for (MetadataEvent.SealRefused item : sealed.refused()) {
          if (item.segment().equals(segment)
              && sealed.applied().stream().noneMatch(each -> each.segment().equals(segment))) {
            return new CommandResult.Refused(item.refusal());
          }
        }
      }
    }
    return null;
  }

  private void proposeNext() {
    List<Roll<A>> next =
        waiting.subList(0, Math.min(waiting.size(), MetadataLimits.SEALS_PER_ENTRY));
    proposed = List.copyOf(next);
    next.clear();
    if (!proposed.isEmpty()) {
      effects.propose(new MetadataCommand.SealAndOpen(proposed.stream().map(Roll::item).toList()));
    }
  }
}
