package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.engine.MemberStore.Role;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Which directory has a segment, or gets it.
///
/// There is no table: a segment is where a directory holds it. A call that may create or remove a
/// segment *claims* it until it completes, so that all such calls meet in one directory, whose
/// store orders them. A fence and an opening therefore never miss each other.
///
/// Only a sealed segment moves, and only while nothing claims it. It is in both directories for a
/// moment.
///
/// Thread-safety: any thread; nothing blocks.
final class SegmentLocations {
  /// What a segment is placed for, if no directory has it.
  enum Use {
    /// Spread over the directories.
    APPENDS,
    /// The emptiest directory. Copies are throttled, and their callers check that directory's room.
    COPY
  }

  /// The outcome of [#claim].
  sealed interface Place {}

  /// The segment stays with this directory until [#release].
  record Claimed(MemberStore member) implements Place {}

  /// The segment is sealed, and is being moved.
  record Moving(CompletableFuture<Void> ended) implements Place {}

  private record Claims(MemberStore member, int count) {}

  /// The unlisted ones come first, which segments move from. A search in this order cannot miss a
  /// segment that moves meanwhile.
  private final List<MemberStore> members;

  // Guarded by this.
  private final DiskChooser chooser;
  private final Map<SegmentId, Claims> claims = new HashMap<>();
  private final Map<SegmentId, Moving> moves = new HashMap<>();

  SegmentLocations(List<MemberStore> members) {
    this.members = members.stream().sorted(Comparator.comparing(each -> each.isListed)).toList();
    chooser = new DiskChooser(members.size());
  }

  /// In the order in which they must be searched.
  List<MemberStore> members() {
    return members;
  }

  @Nullable MemberStore holder(SegmentId segment) {
    for (int i = 0; i < members.size(); i++) {
      MemberStore member = members.get(i);
      if (member.store.holds(segment)) {
        return member;
      }
    }
    return null;
  }

  synchronized Place claim(SegmentId segment, Use use) {
    Moving moving = moves.get(segment);
    if (moving != null) {
      return moving;
    }
    Claims earlier = claims.get(segment);
    MemberStore member = earlier != null ? earlier.member : holder(segment);
    if (member == null) {
      member = use == Use.COPY ? emptiest() : next();
    }
    claims.put(segment, new Claims(member, earlier == null ? 1 : earlier.count + 1));
    return new Claimed(member);
  }

  synchronized void release(SegmentId segment) {
    claims.computeIfPresent(
        segment, (_, held) -> held.count == 1 ? null : new Claims(held.member, held.count - 1));
  }

  private MemberStore next() {
    int index =
        chooser.next(
            members.stream()
                .mapToLong(each -> each.takesSegments() ? each.usableBytes() : 0)
                .toArray());
    return index < 0 ? emptiest() : members.get(index);
  }

  /// The active directory with the most room.
  synchronized MemberStore emptiest() {
    return members.stream()
        .filter(each -> each.role == Role.ACTIVE)
        .max(
            Comparator.comparing(MemberStore::takesSegments)
                .thenComparingLong(MemberStore::usableBytes))
        .orElseThrow();
  }

  /// Begins to use the listed directories, and to empty the others.
  synchronized void useListed() {
    for (MemberStore member : members) {
      if (member.role != Role.REMOVED) {
        member.role = member.isListed ? Role.ACTIVE : Role.DRAINING;
      }
    }
  }

  /// Whether the caller may move a segment, which it must follow with [#endMove].
  synchronized boolean beginMove(SegmentId segment, MemberStore from) {
    if (claims.containsKey(segment) || !from.store.holdsSealed(segment)) {
      return false;
    }
    moves.put(segment, new Moving(new CompletableFuture<>()));
    return true;
  }

  void endMove(SegmentId segment) {
    Moving moving;
    synchronized (this) {
      moving = moves.remove(segment);
    }
    if (moving != null) {
      moving.ended.complete(null);
    }
  }

  /// Whether a draining directory has no segment and cannot get one any more.
  synchronized boolean isVacated(MemberStore member) {
    return claims.values().stream().noneMatch(each -> each.member.equals(member))
        && member.store.segments().isEmpty();
  }
}
