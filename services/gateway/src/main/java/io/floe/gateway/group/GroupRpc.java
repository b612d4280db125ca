package io.floe.gateway.group;

import io.floe.api.group.GroupError;
import io.floe.api.group.GroupException;
import io.floe.api.peer.PeerRpc;
import io.floe.model.NodeId;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/// What one node's [NodeGroups] asks another node's coordinator, and its form between them: Kafka's
/// own messages at one fixed version each.
///
/// ```
///   question:  kind 1 | the request's body, at the kind's version
///   answer:    0 1 | the response's body, at the same version
///              1 1 | why there is none, UTF-8
/// ```
///
/// Thread-safety: any thread.
final class GroupRpc {
  private static final byte ANSWERED = 0;
  private static final byte REFUSED = 1;

  /// One kind of question.
  ///
  /// @param <Q> the question
  /// @param version the newest that names topics, not their ids
  record Kind<Q extends Message>(
      byte id,
      ApiKeys api,
      short version,
      Reader<Q> request,
      Reader<Message> answer,
      BiFunction<ConsumerGroups, Q, CompletableFuture<? extends Message>> coordinator) {

    /// Asks the coordinator of this node.
    CompletableFuture<Message> ask(ConsumerGroups groups, Q asked) {
      return coordinator.apply(groups, asked).thenApply(Message.class::cast);
    }

    ByteBuffer encode(Q asked) {
      return behind(id, asked);
    }

    /// @throws GroupException when the other node says why it has no answer
    Message decodeAnswer(ByteBuffer bytes) {
      if (bytes.get() != ANSWERED) {
        throw new GroupException(
            GroupError.COORDINATOR_UNAVAILABLE,
            StandardCharsets.UTF_8.decode(bytes.slice()).toString());
      }
      return answer.read(new ByteBufferAccessor(bytes.slice()), version);
    }

    CompletableFuture<ByteBuffer> answer(ConsumerGroups groups, ByteBuffer body) {
      Q asked = request.read(new ByteBufferAccessor(body), version);
      return ask(groups, asked).thenApply(refusal -> behind(ANSWERED, refusal));
    }

    private ByteBuffer behind(byte first, Message message) {
      ByteBuffer body = MessageUtil.toByteBufferAccessor(message, version).buffer();
      return ByteBuffer.allocate(1 + body.remaining()).put(first).put(body).flip();
    }
  }

  /// How a message is read.
  @FunctionalInterface
  interface Reader<M> {
    M read(ByteBufferAccessor bytes, short version);
  }

  static final Kind<OffsetCommitRequestData> COMMIT =
      new Kind<>(
          (byte) 1,
          ApiKeys.OFFSET_COMMIT,
          (short) 9,
          OffsetCommitRequestData::new,
          OffsetCommitResponseData::new,
          (groups, asked) -> groups.commit(context(ApiKeys.OFFSET_COMMIT, (short) 9), asked));

  /// Requires stable offsets: a partition's new owner must not start before a pending one.
  static final Kind<OffsetFetchRequestGroup> FETCH =
      new Kind<>(
          (byte) 2,
          ApiKeys.OFFSET_FETCH,
          (short) 9,
          OffsetFetchRequestGroup::new,
          OffsetFetchResponseGroup::new,
          (groups, asked) -> groups.fetch(context(ApiKeys.OFFSET_FETCH, (short) 9), asked, true));

  static final Kind<ConsumerGroupHeartbeatRequestData> HEARTBEAT =
      new Kind<>(
          (byte) 3,
          ApiKeys.CONSUMER_GROUP_HEARTBEAT,
          (short) 1,
          ConsumerGroupHeartbeatRequestData::new,
          ConsumerGroupHeartbeatResponseData::new,
          (groups, asked) ->
              groups.heartbeat(context(ApiKeys.CONSUMER_GROUP_HEARTBEAT, (short) 1), asked));

  static final Kind<TxnOffsetCommitRequestData> COMMIT_IN_TRANSACTION =
      new Kind<>(
          (byte) 4,
          ApiKeys.TXN_OFFSET_COMMIT,
          (short) 5,
          TxnOffsetCommitRequestData::new,
          TxnOffsetCommitResponseData::new,
          (groups, asked) ->
              groups.transactional().commit(context(ApiKeys.TXN_OFFSET_COMMIT, (short) 5), asked));

  static final Kind<OffsetCommitRequestData> COMMIT_MIRRORED =
      new Kind<>(
          (byte) 0,
          ApiKeys.OFFSET_COMMIT,
          (short) 9,
          OffsetCommitRequestData::new,
          OffsetCommitResponseData::new,
          (groups, asked) -> groups.mirroredCommits().copy(asked));

  private static final List<Kind<?>> ALL =
      List.of(COMMIT, FETCH, HEARTBEAT, COMMIT_IN_TRANSACTION, COMMIT_MIRRORED);
  private static final ListenerName LISTENER = new ListenerName("NODES");

  private final ConsumerGroups groups;

  GroupRpc(ConsumerGroups groups) {
    this.groups = groups;
  }

  /// Answers another node. Never blocks.
  void answer(NodeId from, ByteBuffer request, PeerRpc.Reply reply) {
    CompletableFuture<ByteBuffer> answer;
    try {
      answer = answerOf(request);
    } catch (RuntimeException | Error e) {
      answer = CompletableFuture.failedFuture(e);
    }
    var _ =
        answer
            .exceptionally(failure -> refusal(String.valueOf(failure.getMessage())))
            .thenAccept(reply::send);
  }

  private CompletableFuture<ByteBuffer> answerOf(ByteBuffer request) {
    byte id = request.get();
    for (Kind<?> kind : id < ShareRpc.FIRST_ID ? ALL : ShareRpc.ALL) {
      if (kind.id() == id) {
        return kind.answer(groups, request.slice());
      }
    }
    throw new IllegalArgumentException("question " + id + " is not known here");
  }

  private static ByteBuffer refusal(String why) {
    byte[] text = why.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + text.length).put(REFUSED).put(text).flip();
  }

  /// Whether a context is one of [#context], which has no client's principal.
  static boolean isOfNode(AuthorizableRequestContext context) {
    return context instanceof RequestContext request && request.connectionId.isEmpty();
  }

  static RequestContext context(ApiKeys api, short version) {
    return new RequestContext(
        new RequestHeader(api, version, "floe-native", 0),
        "",
        InetAddress.getLoopbackAddress(),
        KafkaPrincipal.ANONYMOUS,
        LISTENER,
        SecurityProtocol.PLAINTEXT,
        ClientInformation.EMPTY,
        false);
  }
}
