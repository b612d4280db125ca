package io.floe.gateway.kafka.group;

import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.jspecify.annotations.Nullable;

/// FindCoordinator: which node keeps a group. The first question of a cluster's life creates the
/// internal topic.
///
/// Thread-safety: any thread.
public final class CoordinatorRequests {
  private static final short SEVERAL_SINCE = 4;
  private static final int NO_NODE = -1;

  private final ConsumerGroups groups;

  public CoordinatorRequests(ConsumerGroups groups) {
    this.groups = groups;
  }

  public void find(Call<FindCoordinatorRequest> call) {
    if (call.request().data().keyType() != CoordinatorType.GROUP.id()) {
      // Listed as served all the same: librdkafka waits for ever for what it cannot ask for.
      call.refuse(
          Errors.UNSUPPORTED_VERSION.exception("transactions and share groups are not supported"));
      return;
    }
    List<String> keys =
        call.version() >= SEVERAL_SINCE
            ? call.request().data().coordinatorKeys()
            : List.of(call.request().data().key());
    Set<String> denied =
        keys.stream().filter(key -> !call.rights().mayUseGroup(key)).collect(Collectors.toSet());
    // A denial changes nothing, so it does not create the offsets topic either.
    boolean isAllDenied = !denied.isEmpty() && denied.containsAll(keys);
    call.whenComplete(
        isAllDenied ? CompletableFuture.<Void>completedFuture(null) : groups.ensureTopic(),
        (_, _) -> call.answerInTurn(() -> new FindCoordinatorResponse(response(call, denied))));
  }

  private FindCoordinatorResponseData response(
      Call<FindCoordinatorRequest> call, Set<String> denied) {
    FindCoordinatorRequest request = call.request();
    FindCoordinatorResponseData data = new FindCoordinatorResponseData();
    if (call.version() >= SEVERAL_SINCE) {
      return data.setCoordinators(
          request.data().coordinatorKeys().stream()
              .map(group -> coordinator(group, call.listener(), denied))
              .toList());
    }
    Coordinator one = coordinator(request.data().key(), call.listener(), denied);
    return data.setErrorCode(one.errorCode())
        .setErrorMessage(one.errorMessage())
        .setNodeId(one.nodeId())
        .setHost(one.host())
        .setPort(one.port());
  }

  private Coordinator coordinator(String group, String listener, Set<String> denied) {
    if (denied.contains(group)) {
      return answer(group, Errors.GROUP_AUTHORIZATION_FAILED, NO_NODE, "", -1);
    }
    NodeRecord node = groups.coordinatorOf(group);
    KafkaEndpoint endpoint = node == null ? null : node.kafkaEndpoint(listener);
    return node == null || endpoint == null
        ? answer(group, Errors.COORDINATOR_NOT_AVAILABLE, NO_NODE, "", -1)
        : answer(group, Errors.NONE, node.id().value(), endpoint.host(), endpoint.port());
  }

  private static Coordinator answer(
      String group, Errors error, int node, @Nullable String host, int port) {
    return new Coordinator()
        .setKey(group)
        .setErrorCode(error.code())
        .setErrorMessage(error.message())
        .setNodeId(node)
        .setHost(host)
        .setPort(port);
  }
}
