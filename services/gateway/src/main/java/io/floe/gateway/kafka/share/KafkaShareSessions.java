package io.floe.gateway.kafka.share;

import io.floe.api.group.ShareGroups;
import io.floe.api.share.ShareSession;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataLimits;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/// The share sessions of Kafka's clients on this node. A session belongs to one member of one
/// principal, counts its requests, remembers the partitions to fetch, and ends with its connection.
///
/// Thread-safety: any thread; a request's methods run on its network thread.
final class KafkaShareSessions {
  /// A client may name partitions that this node does not know yet, but no more than can exist.
  private static final int PARTITIONS_MAX = MetadataLimits.CLUSTER_PARTITIONS_MAX;

  private final Supplier<ShareGroups> groups;
  private final Map<Name, Open> sessions = new HashMap<>();
  private final Map<Long, Set<Name>> byConnection = new HashMap<>();

  private record Name(String principal, String groupId, String memberId) {}

  /// One session. The fields other than `session` are guarded by the enclosing instance.
  static final class Open {
    private final ShareSession session;
    private final SequencedSet<PartitionId> partitions = new LinkedHashSet<>();
    private long connection;
    private int nextEpoch;

    private Open(ShareSession session) {
      this.session = session;
    }

    ShareSession session() {
      return session;
    }
  }

  KafkaShareSessions(Supplier<ShareGroups> groups) {
    this.groups = groups;
  }

  /// Finds a request's session, and counts the request. Epoch 0 opens a session; as in Kafka, a
  /// member that had one keeps its locks. Epoch -1 removes the session, and the caller closes it.
  ///
  /// Errors: `ApiException`, `ShareException`, `AccessDeniedException`.
  Open begin(Call<?> call, @Nullable String groupId, @Nullable String memberId, int epoch) {
    if (groupId == null
        || memberId == null
        || memberId.isEmpty()
        || memberId.length() > ShareGroups.MEMBER_ID_LENGTH_MAX) {
      throw Errors.INVALID_REQUEST.exception("the request has no valid group id and member id");
    }
    Name name = new Name(call.caller().principal(), groupId, memberId);
    if (epoch == ShareRequestMetadata.INITIAL_EPOCH) {
      return open(call, name);
    }
    synchronized (this) {
      Open open = sessions.get(name);
      if (open == null) {
        throw Errors.SHARE_SESSION_NOT_FOUND.exception();
      }
      if (epoch == ShareRequestMetadata.FINAL_EPOCH) {
        sessions.remove(name);
        detach(name, open);
      } else if (epoch == open.nextEpoch) {
        open.nextEpoch = ShareRequestMetadata.nextEpoch(epoch);
      } else {
        throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
      }
      return open;
    }
  }

  private Open open(Call<?> call, Name name) {
    long connection = call.exchange().connectionNumber();
    boolean isFirstOfConnection;
    Open open;
    synchronized (this) {
      open = sessions.get(name);
      if (open == null) {
        open = new Open(groups.get().open(call.caller(), name.groupId(), name.memberId()));
        sessions.put(name, open);
      }
      detach(name, open);
      open.connection = connection;
      open.partitions.clear();
      open.nextEpoch = ShareRequestMetadata.nextEpoch(ShareRequestMetadata.INITIAL_EPOCH);
      isFirstOfConnection = !byConnection.containsKey(connection);
      byConnection.computeIfAbsent(connection, _ -> new HashSet<>()).add(name);
    }
    if (isFirstOfConnection) {
      call.exchange().onDisconnect(() -> onDisconnect(connection));
    }
    return open;
  }

  private void detach(Name name, Open open) {
    Set<Name> names = byConnection.get(open.connection);
    if (names != null) {
      names.remove(name);
    }
  }

  private void onDisconnect(long connection) {
    List<Open> ended;
    synchronized (this) {
      Set<Name> names = Objects.requireNonNull(byConnection.remove(connection));
      ended = names.stream().map(name -> Objects.requireNonNull(sessions.remove(name))).toList();
    }
    ended.forEach(open -> open.session.close());
  }

  /// Changes a session's partitions, and returns them. Another one comes first each time, so that a
  /// busy partition does not starve the others.
  synchronized List<PartitionId> update(
      Open open, Collection<PartitionId> added, Collection<PartitionId> forgotten) {
    if (open.partitions.size()
            + added.stream().filter(Predicate.not(open.partitions::contains)).count()
        > PARTITIONS_MAX) {
      throw Errors.INVALID_REQUEST.exception(
          "a share session has at most " + PARTITIONS_MAX + " partitions");
    }
    open.partitions.addAll(added);
    forgotten.forEach(open.partitions::remove);
    List<PartitionId> all = List.copyOf(open.partitions);
    if (!all.isEmpty()) {
      open.partitions.addLast(all.getFirst());
    }
    return all;
  }
}
