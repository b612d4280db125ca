package io.floe.gateway.walrus;

import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.log.MetadataView;
import io.floe.model.metadata.TopicNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Cursors as the committed offsets of a group that nobody joins: replicated, the same through
/// every node, and to be seen by the tools for groups. The words that go with an offset say how
/// often the cursor was moved; by them [#isOwn] tells these commits from those of others. Its
/// leader epoch is the one under which the topic is written: the coordinator takes none that is
/// older than the last.
///
/// Groups forget the offsets of a group without members after a time (Kafka's
/// `offsets.retention.minutes`, a week): [WriterRequestHandler#refresh] saves them again long
/// before.
///
/// Thread-safety: any thread.
public final class GroupCursorStore implements CursorStore {
  /// The reserved group.
  public static final String GROUP = "floe.walrus";

  private static final Pattern WORDS = Pattern.compile("walrus moves=(\\d{1,18})");

  private final MetadataView log;
  private final Groups groups;

  public GroupCursorStore(MetadataView log, Groups groups) {
    this.log = log;
    this.groups = groups;
  }

  /// Whether an offset with these words was committed by a [CursorStore].
  public static boolean isOwn(@Nullable String metadata) {
    return metadata != null && WORDS.matcher(metadata).matches();
  }

  private static Place place(CommittedOffset offset) {
    Matcher words = WORDS.matcher(offset.metadata());
    return new Place(offset.offset(), words.matches() ? Long.parseLong(words.group(1)) : 0);
  }

  @Override
  public CompletionStage<Optional<Place>> load(String topic) {
    GroupPartition partition = new GroupPartition(topic, 0);
    return groups
        .committed(Caller.NODE, OffsetQuery.of(GROUP, List.of(partition)))
        .thenApply(
            offsets -> Optional.ofNullable(offsets.get(partition)).map(GroupCursorStore::place));
  }

  /// Does not ask, and thereby make, groups that nobody has needed yet.
  @Override
  public CompletionStage<Set<String>> topics() {
    if (log.metadata().topic(TopicNames.GROUP_OFFSETS) == null) {
      return CompletableFuture.completedStage(Set.of());
    }
    return groups
        .committed(Caller.NODE, OffsetQuery.all(GROUP))
        .thenApply(
            offsets -> {
              Set<String> topics = new TreeSet<>();
              offsets.keySet().forEach(partition -> topics.add(partition.topic()));
              return topics;
            });
  }

  @Override
  public CompletionStage<Void> save(String topic, int epoch, Place place) {
    CommittedOffset offset =
        new CommittedOffset(place.offset(), epoch, "walrus moves=" + place.moves());
    return groups
        .commit(
            Caller.NODE, OffsetCommit.plain(GROUP, Map.of(new GroupPartition(topic, 0), offset)))
        .thenAccept(
            result -> {
              if (!result.isComplete()) {
                throw new IllegalStateException("refused: " + result.refused());
              }
            });
  }
}
