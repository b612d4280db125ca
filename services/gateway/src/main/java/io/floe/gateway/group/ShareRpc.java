package io.floe.gateway.group;

import io.floe.gateway.group.GroupRpc.Kind;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/// The requests of share groups between nodes, in the form of [GroupRpc]. They are a class of their
/// own, so that a node without share groups does not load their messages.
final class ShareRpc {
  /// The lowest id of these kinds.
  static final byte FIRST_ID = 5;

  static final Kind<ShareGroupHeartbeatRequestData> HEARTBEAT =
      new Kind<>(
          FIRST_ID,
          ApiKeys.SHARE_GROUP_HEARTBEAT,
          (short) 1,
          ShareGroupHeartbeatRequestData::new,
          ShareGroupHeartbeatResponseData::new,
          (groups, asked) ->
              groups.shareHeartbeat(
                  GroupRpc.context(ApiKeys.SHARE_GROUP_HEARTBEAT, (short) 1), asked));

  static final Kind<InitializeShareGroupStateRequestData> INITIALIZE =
      new Kind<>(
          (byte) 6,
          ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
          (short) 0,
          InitializeShareGroupStateRequestData::new,
          InitializeShareGroupStateResponseData::new,
          onCoordinator(ShareStateCoordinator::initialize));

  static final Kind<ReadShareGroupStateRequestData> READ =
      new Kind<>(
          (byte) 7,
          ApiKeys.READ_SHARE_GROUP_STATE,
          (short) 0,
          ReadShareGroupStateRequestData::new,
          ReadShareGroupStateResponseData::new,
          onCoordinator(ShareStateCoordinator::read));

  static final Kind<WriteShareGroupStateRequestData> WRITE =
      new Kind<>(
          (byte) 8,
          ApiKeys.WRITE_SHARE_GROUP_STATE,
          (short) 1,
          WriteShareGroupStateRequestData::new,
          WriteShareGroupStateResponseData::new,
          onCoordinator(ShareStateCoordinator::write));

  static final Kind<DeleteShareGroupStateRequestData> DELETE =
      new Kind<>(
          (byte) 9,
          ApiKeys.DELETE_SHARE_GROUP_STATE,
          (short) 0,
          DeleteShareGroupStateRequestData::new,
          DeleteShareGroupStateResponseData::new,
          onCoordinator(ShareStateCoordinator::delete));

  static final Kind<ReadShareGroupStateSummaryRequestData> SUMMARIZE =
      new Kind<>(
          (byte) 10,
          ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
          (short) 1,
          ReadShareGroupStateSummaryRequestData::new,
          ReadShareGroupStateSummaryResponseData::new,
          onCoordinator(ShareStateCoordinator::summarize));

  static final Kind<AlterShareGroupOffsetsRequestData> RESET =
      new Kind<>(
          (byte) 11,
          ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
          (short) 0,
          AlterShareGroupOffsetsRequestData::new,
          AlterShareGroupOffsetsResponseData::new,
          (groups, asked) ->
              groups.alterShareOffsets(
                  GroupRpc.context(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, (short) 0), asked));

  static final List<Kind<?>> ALL =
      List.of(HEARTBEAT, INITIALIZE, READ, WRITE, DELETE, SUMMARIZE, RESET);

  private ShareRpc() {}

  private static <Q>
      BiFunction<ConsumerGroups, Q, CompletableFuture<? extends Message>> onCoordinator(
          BiFunction<ShareStateCoordinator, Q, CompletableFuture<? extends Message>> operation) {
    return (groups, asked) -> {
      ShareStateCoordinator coordinator = groups.shareCoordinator();
      return coordinator == null
          ? CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception())
          : operation.apply(coordinator, asked);
    };
  }
}
