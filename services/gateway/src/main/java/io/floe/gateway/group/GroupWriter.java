package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.group.CommitResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupAdminException;
import io.floe.api.group.GroupAdminException.Reason;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.OffsetChange;
import io.floe.api.group.OffsetCommit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Makes the changes of [NodeGroupAdmin]. The coordinator checks each again, because a member may
/// have joined in the meantime.
///
/// Thread-safety: any thread that may block. Errors: [GroupAdminException].
final class GroupWriter {
  /// The coordinator writes a request as one batch of at most a megabyte.
  private static final int REQUEST_BYTES_MAX = 768 << 10;

  /// Of an offset's record, besides the group's id and the topic's name.
  private static final int RECORD_BYTES = 80;

  private static final long FIRST_ELECTION_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final ConsumerGroups groups;
  private final Groups anyCoordinator;

  GroupWriter(ConsumerGroups groups, Groups anyCoordinator) {
    this.groups = groups;
    this.anyCoordinator = anyCoordinator;
  }

  void commit(Caller caller, String groupId, List<OffsetChange> changes) {
    // The first commit of a cluster creates the offsets topic, which then needs a coordinator.
    long retryUntilNanos = System.nanoTime() + (groups.hasTopic() ? 0 : FIRST_ELECTION_NANOS);
    inParts(
        groupId,
        changes,
        part -> {
          Map<GroupPartition, CommittedOffset> offsets = new HashMap<>();
          for (OffsetChange change : part) {
            offsets.put(
                change.partition(), CommittedOffset.of(Objects.requireNonNull(change.after())));
          }
          CommitResult result =
              commit(caller, OffsetCommit.plain(groupId, offsets), retryUntilNanos);
          if (!result.refused().isEmpty()) {
            throw outcomeUnknown(result.refused().size() + " partitions no longer exist");
          }
        });
  }

  private CommitResult commit(Caller caller, OffsetCommit commit, long retryUntilNanos) {
    while (true) {
      try {
        return anyCoordinator.commit(caller, commit).toCompletableFuture().join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof GroupException failure)) {
          throw e;
        }
        if (failure.error() == GroupError.UNKNOWN_MEMBER) {
          throw memberJoined();
        }
        if (!failure.error().isRetriable() || System.nanoTime() - retryUntilNanos >= 0) {
          throw outcomeUnknown(failure.reason());
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  /// @param changes all in one topic
  void deleteOffsets(String groupId, String topic, List<OffsetChange> changes) {
    inParts(
        groupId,
        changes,
        part -> {
          OffsetDeleteRequestTopic partitions = new OffsetDeleteRequestTopic().setName(topic);
          for (OffsetChange change : part) {
            partitions
                .partitions()
                .add(
                    new OffsetDeleteRequestPartition()
                        .setPartitionIndex(change.partition().index()));
          }
          OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId(groupId);
          request.topics().add(partitions);
          var response =
              await(
                  groups
                      .service()
                      .deleteOffsets(
                          GroupReader.context(ApiKeys.OFFSET_DELETE),
                          request,
                          BufferSupplier.NO_CACHING));
          check(groupId, response.errorCode());
          response.topics().stream()
              .flatMap(each -> each.partitions().stream())
              .forEach(partition -> check(groupId, partition.errorCode()));
        });
  }

  void delete(String groupId) {
    await(
            groups
                .service()
                .deleteGroups(
                    GroupReader.context(ApiKeys.DELETE_GROUPS),
                    List.of(groupId),
                    BufferSupplier.NO_CACHING))
        .forEach(result -> check(groupId, result.errorCode()));
  }

  /// One request is atomic. Only thousands of partitions, or a very long id, need several.
  private static void inParts(
      String groupId, List<OffsetChange> changes, Consumer<List<OffsetChange>> write) {
    int idBytes = groupId.getBytes(StandardCharsets.UTF_8).length;
    int written = 0;
    while (written < changes.size()) {
      List<OffsetChange> part = new ArrayList<>();
      for (int bytes = 0; bytes < REQUEST_BYTES_MAX && written + part.size() < changes.size(); ) {
        OffsetChange change = changes.get(written + part.size());
        part.add(change);
        bytes += RECORD_BYTES + idBytes + change.partition().topic().length();
      }
      try {
        write.accept(part);
      } catch (GroupAdminException e) {
        throw written == 0
            ? e
            : new GroupAdminException(
                Reason.OUTCOME_UNKNOWN,
                "the first %d offsets were changed, and then: %s"
                    .formatted(written, e.getMessage()));
      }
      written += part.size();
    }
  }

  private static void check(String groupId, short errorCode) {
    switch (Errors.forCode(errorCode)) {
      case NONE -> {}
      case NON_EMPTY_GROUP, GROUP_SUBSCRIBED_TO_TOPIC -> throw memberJoined();
      case GROUP_ID_NOT_FOUND -> throw NodeGroupAdmin.unknownGroup(groupId);
      case Errors error -> throw outcomeUnknown(error.name());
    }
  }

  private static <T> T await(CompletableFuture<T> answer) {
    try {
      return answer.orTimeout(Groups.CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw outcomeUnknown(String.valueOf(e.getCause()));
    }
  }

  private static GroupAdminException memberJoined() {
    return new GroupAdminException(
        Reason.GROUP_HAS_MEMBERS, "the group has active members; stop them first");
  }

  private static GroupAdminException outcomeUnknown(String cause) {
    return new GroupAdminException(
        Reason.OUTCOME_UNKNOWN, "the coordinator did not confirm the change (" + cause + ")");
  }
}
