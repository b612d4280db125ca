package io.floe.storage.files;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Runs requests of one kind that follow each other on the [MaintenanceThread] as one task, so that
/// they share their syncs. A failover seals hundreds of segments at once.
///
/// A request never overtakes another task, and never waits for a group to fill. A group has at most
/// one request for each segment.
///
/// Thread-safety: any thread.
public final class GroupedTasks<T> {

  /// Does a group's work, on the maintenance thread. An exception fails all its members.
  @FunctionalInterface
  public interface Work<T> {
    void run(List<Member<T>> group) throws StoreException, IOException;
  }

  /// One request. It succeeds when its group ends, unless it has failed.
  public static final class Member<T> {
    private final T request;
    private @Nullable Exception failure;

    private Member(T request) {
      this.request = request;
    }

    public T request() {
      return request;
    }

    /// Runs a step whose failure concerns only this member, unless an earlier one has failed.
    ///
    /// @return whether the step ran and succeeded
    public boolean attempt(MaintenanceThread.Task step) {
      if (failure == null) {
        try {
          step.run();
        } catch (StoreException | IOException | RuntimeException e) {
          failure = e;
        }
      }
      return failure == null;
    }
  }

  private record Group<T>(Map<SegmentId, Member<T>> members, CompletableFuture<Void> ended) {}

  private final MaintenanceThread maintenance;
  private final int membersMax;
  private final Work<T> work;

  /// The newest group, until it starts.
  private @Nullable Group<T> waiting;

  public GroupedTasks(MaintenanceThread maintenance, int membersMax, Work<T> work) {
    this.maintenance = maintenance;
    this.membersMax = membersMax;
    this.work = work;
  }

  public synchronized CompletableFuture<Void> submit(SegmentId segment, T request) {
    Group<T> group = waiting;
    if (group == null
        || group.members.size() == membersMax
        || group.members.containsKey(segment)
        || !maintenance.isLastSubmitted(group.ended)) {
      Map<SegmentId, Member<T>> members = new LinkedHashMap<>();
      group = new Group<>(members, maintenance.submit(() -> work.run(start(members))));
      waiting = group;
    }
    Member<T> member = new Member<>(request);
    group.members.put(segment, member);
    CompletableFuture<Void> done = new CompletableFuture<>();
    var _ =
        group.ended.whenComplete(
            (_, ofGroup) -> {
              Throwable failure = member.failure != null ? member.failure : ofGroup;
              if (failure == null) {
                done.complete(null);
              } else {
                done.completeExceptionally(failure);
              }
            });
    return done;
  }

  @SuppressWarnings("ReferenceEquality")
  private synchronized List<Member<T>> start(Map<SegmentId, Member<T>> members) {
    if (waiting != null && waiting.members == members) {
      waiting = null;
    }
    return List.copyOf(members.values());
  }
}
