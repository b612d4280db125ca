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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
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
  private final NodeGroups anyCoordinator;

  GroupWriter(ConsumerGroups groups, NodeGroups anyCoordinator) {
    this.groups = groups;
    this.anyCoordinator = anyCoordinator;
  }

  void commit(Caller caller, String groupId, List<OffsetChange> changes) {
    long retryUntilNanos = retryUntilNanos();
    inParts(
        groupId,
        changes,
        part -> {
          Map<GroupPartition, CommittedOffset> offsets = new HashMap<>();
          for (OffsetChange change : part) {
            offsets.put(
                change.partition(), CommittedOffset.of(Objects.requireNonNull(change.after())));
          }
          OffsetCommit commit = OffsetCommit.plain(groupId, offsets);
          CommitResult result =
              repeat(() -> anyCoordinator.commit(caller, commit), retryUntilNanos);
          if (!result.refused().isEmpty()) {
            throw outcomeUnknown(result.refused().size() + " partitions no longer exist");
          }
        });
  }

  /// The first reset of a cluster creates the offsets topic, which then needs a coordinator.
  private long retryUntilNanos() {
    return System.nanoTime() + (groups.hasTopic() ? 0 : FIRST_ELECTION_NANOS);
  }

  private static <T> T repeat(Supplier<CompletionStage<T>> request, long retryUntilNanos) {
    while (true) {
      try {
        return request.get().toCompletableFuture().join();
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

  /// Each partition is written on its own, so a failure may leave some of them changed.
  void resetShareGroup(String groupId, List<OffsetChange> changes) {
    AlterShareGroupOffsetsRequestData request =
        new AlterShareGroupOffsetsRequestData().setGroupId(groupId);
    for (OffsetChange change : changes) {
      String name = change.partition().topic();
      AlterShareGroupOffsetsRequestTopic topic = request.topics().find(name);
      if (topic == null) {
        topic = new AlterShareGroupOffsetsRequestTopic().setTopicName(name);
        request.topics().add(topic);
      }
      topic
          .partitions()
          .add(
              new AlterShareGroupOffsetsRequestPartition()
                  .setPartitionIndex(change.partition().index())
                  .setStartOffset(Objects.requireNonNull(change.after())));
    }
    var response = repeat(() -> send(request), retryUntilNanos());
    check(groupId, response.errorCode());
    response.responses().stream()
        .flatMap(topic -> topic.partitions().stream())
        .forEach(partition -> check(groupId, partition.errorCode()));
  }

  private CompletionStage<AlterShareGroupOffsetsResponseData> send(
      AlterShareGroupOffsetsRequestData request) {
    return anyCoordinator
        .ask(request.groupId(), ShareRpc.RESET, request)
        .thenApply(AlterShareGroupOffsetsResponseData.class::cast)
        .thenApply(
            response -> {
              if (Errors.forCode(response.errorCode()).exception() instanceof RetriableException) {
                throw new GroupException(
                    GroupError.COORDINATOR_UNAVAILABLE,
                    Errors.forCode(response.errorCode()).name());
              }
              return response;
            });
  }

  void deleteShareOffsets(String groupId, String topic) {
    DeleteShareGroupOffsetsRequestData request =
        new DeleteShareGroupOffsetsRequestData()
            .setGroupId(groupId)
            .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)));
    var response =
        await(
            groups
                .service()
                .deleteShareGroupOffsets(
                    GroupReader.context(ApiKeys.DELETE_SHARE_GROUP_OFFSETS), request));
    check(groupId, response.errorCode());
    response.responses().forEach(each -> check(groupId, each.errorCode()));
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
