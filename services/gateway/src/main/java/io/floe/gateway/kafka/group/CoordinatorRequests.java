package io.floe.gateway.kafka.group;

import io.floe.api.log.MetadataView;
import io.floe.api.transaction.Transactions;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.TransactionErrors;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.jspecify.annotations.Nullable;

/// FindCoordinator: which node coordinates a group or a transactional id. A cluster's first request
/// of either kind creates that kind's internal topic.
///
/// Thread-safety: any thread.
public final class CoordinatorRequests {
  private static final short SEVERAL_SINCE = 4;
  private static final int NO_NODE = -1;

  private final MetadataView log;
  private final ConsumerGroups groups;
  private final Transactions transactions;

  public CoordinatorRequests(MetadataView log, ConsumerGroups groups, Transactions transactions) {
    this.log = log;
    this.groups = groups;
    this.transactions = transactions;
  }

  public void find(Call<FindCoordinatorRequest> call) {
    List<String> keys =
        call.version() >= SEVERAL_SINCE
            ? call.request().data().coordinatorKeys()
            : List.of(call.request().data().key());
    byte type = call.request().data().keyType();
    if (type == CoordinatorType.GROUP.id()) {
      findOfGroups(call, keys);
    } else if (type == CoordinatorType.TRANSACTION.id()) {
      call.inTurn(
          () ->
              call.answerWhenAll(
                  keys.stream().map(id -> ofTransaction(call, id)).toList(),
                  found -> response(call, found)));
    } else {
      // Listed as served all the same: librdkafka waits for ever for what it cannot ask for.
      call.refuse(
          Errors.UNSUPPORTED_VERSION.exception("only the nodes themselves use share coordinators"));
    }
  }

  private void findOfGroups(Call<FindCoordinatorRequest> call, List<String> keys) {
    Set<String> denied =
        keys.stream().filter(key -> !call.rights().mayUseGroup(key)).collect(Collectors.toSet());
    // A denial changes nothing, so it does not create the offsets topic either.
    boolean isAllDenied = !denied.isEmpty() && denied.containsAll(keys);
    call.whenComplete(
        isAllDenied ? CompletableFuture.<Void>completedFuture(null) : groups.ensureTopic(),
        (_, _) ->
            call.answerInTurn(
                () -> response(call, keys.stream().map(id -> ofGroup(call, id, denied)).toList())));
  }

  private Coordinator ofGroup(Call<?> call, String group, Set<String> denied) {
    return denied.contains(group)
        ? failed(group, new ApiError(Errors.GROUP_AUTHORIZATION_FAILED))
        : found(call, group, groups.coordinatorOf(group));
  }

  private CompletableFuture<Coordinator> ofTransaction(Call<?> call, String id) {
    if (!call.rights().mayUseTransaction(id)) {
      return CompletableFuture.completedFuture(
          failed(id, new ApiError(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)));
    }
    return transactions
        .findCoordinator(call.caller(), id)
        .handle(
            (node, failure) ->
                failure == null
                    ? found(call, id, log.metadata().node(node))
                    : failed(id, TransactionErrors.of(failure)))
        .toCompletableFuture();
  }

  private static FindCoordinatorResponse response(Call<?> call, List<Coordinator> coordinators) {
    FindCoordinatorResponseData data = new FindCoordinatorResponseData();
    if (call.version() >= SEVERAL_SINCE) {
      return new FindCoordinatorResponse(data.setCoordinators(coordinators));
    }
    Coordinator one = coordinators.getFirst();
    return new FindCoordinatorResponse(
        data.setErrorCode(one.errorCode())
            .setErrorMessage(one.errorMessage())
            .setNodeId(one.nodeId())
            .setHost(one.host())
            .setPort(one.port()));
  }

  private static Coordinator found(Call<?> call, String key, @Nullable NodeRecord node) {
    KafkaEndpoint endpoint = node == null ? null : node.kafkaEndpoint(call.listener());
    if (node == null || endpoint == null) {
      return failed(key, new ApiError(Errors.COORDINATOR_NOT_AVAILABLE));
    }
    return new Coordinator()
        .setKey(key)
        .setErrorMessage(Errors.NONE.message())
        .setNodeId(node.id().value())
        .setHost(endpoint.host())
        .setPort(endpoint.port());
  }

  private static Coordinator failed(String key, ApiError error) {
    return new Coordinator()
        .setKey(key)
        .setErrorCode(error.error().code())
        .setErrorMessage(error.messageWithFallback())
        .setNodeId(NO_NODE)
        .setHost("")
        .setPort(-1);
  }
}
