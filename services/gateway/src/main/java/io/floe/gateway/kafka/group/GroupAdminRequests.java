package io.floe.gateway.kafka.group;

import io.floe.api.security.Audit;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.access.GroupTopics;
import io.floe.gateway.kafka.access.Rights;
import io.floe.gateway.kafka.protocol.AuthorizedOperations;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Lists, describes and deletes groups. The coordinator gets only the groups that the request may
/// use.
///
/// Thread-safety: any thread; nothing blocks.
public final class GroupAdminRequests {
  private static final short GROUP_DENIED = Errors.GROUP_AUTHORIZATION_FAILED.code();
  private static final short TOPIC_DENIED = Errors.TOPIC_AUTHORIZATION_FAILED.code();
  private static final String HIDDEN_TOPICS =
      "the group uses a topic that the client is not authorized to describe";

  private final ConsumerGroups groups;
  private final Audit audit;

  public GroupAdminRequests(ConsumerGroups groups, Audit audit) {
    this.groups = groups;
    this.audit = audit;
  }

  /// The groups that a request names.
  private record Named(List<String> allowed, List<String> denied) {
    static Named of(Call<?> call, List<String> ids) {
      Map<Boolean, List<String>> parts =
          ids.stream().collect(Collectors.partitioningBy(call.rights()::mayUseGroup));
      return new Named(parts.getOrDefault(true, List.of()), parts.getOrDefault(false, List.of()));
    }

    <T> List<T> results(Stream<T> ofAllowed, Function<String, T> ofDenied) {
      return Stream.concat(denied.stream().map(ofDenied), ofAllowed).toList();
    }
  }

  public void list(Call<ListGroupsRequest> call) {
    if (!groups.hasTopic()) {
      call.answer(new ListGroupsResponse(new ListGroupsResponseData()));
      return;
    }
    call.answerWhen(
        groups.service().listGroups(call.context(), call.request().data()),
        all ->
            new ListGroupsResponse(
                all.setGroups(
                    all.groups().stream()
                        .filter(group -> call.rights().mayUseGroup(group.groupId()))
                        .toList())));
  }

  public void describe(Call<DescribeGroupsRequest> call) {
    Named named = Named.of(call, call.request().data().groups());
    call.answerWhen(
        groups.service().describeGroups(call.context(), named.allowed()),
        found -> {
          if (call.request().data().includeAuthorizedOperations()) {
            found.stream()
                .filter(group -> group.errorCode() == 0)
                .forEach(
                    group ->
                        group.setAuthorizedOperations(
                            AuthorizedOperations.onGroup(call.rights(), group.groupId())));
          }
          return new DescribeGroupsResponse(
              new DescribeGroupsResponseData()
                  .setGroups(
                      named.results(
                          found.stream(),
                          id ->
                              DescribeGroupsResponse.groupError(
                                  id, Errors.GROUP_AUTHORIZATION_FAILED))));
        });
  }

  public void consumerDescribe(Call<ConsumerGroupDescribeRequest> call) {
    Named named = Named.of(call, call.request().data().groupIds());
    call.answerWhen(
        groups.service().consumerGroupDescribe(call.context(), named.allowed()),
        found ->
            new ConsumerGroupDescribeResponse(
                new ConsumerGroupDescribeResponseData()
                    .setGroups(
                        named.results(
                            found.stream().map(group -> shown(call, group)),
                            id -> consumerError(id, GROUP_DENIED)))));
  }

  private static ConsumerGroupDescribeResponseData.DescribedGroup shown(
      Call<ConsumerGroupDescribeRequest> call,
      ConsumerGroupDescribeResponseData.DescribedGroup group) {
    Rights rights = call.rights();
    if (!GroupTopics.of(group).stream().allMatch(rights::mayUseTopic)) {
      return consumerError(group.groupId(), TOPIC_DENIED).setErrorMessage(HIDDEN_TOPICS);
    }
    for (var member : group.members()) {
      member.setSubscribedTopicNames(
          member.subscribedTopicNames().stream().filter(rights::seesTopic).toList());
    }
    return call.request().data().includeAuthorizedOperations() && group.errorCode() == 0
        ? group.setAuthorizedOperations(AuthorizedOperations.onGroup(rights, group.groupId()))
        : group;
  }

  private static ConsumerGroupDescribeResponseData.DescribedGroup consumerError(
      String id, short error) {
    return new ConsumerGroupDescribeResponseData.DescribedGroup()
        .setGroupId(id)
        .setErrorCode(error);
  }

  public void streamsDescribe(Call<StreamsGroupDescribeRequest> call) {
    Named named = Named.of(call, call.request().data().groupIds());
    call.answerWhen(
        groups.service().streamsGroupDescribe(call.context(), named.allowed(), false),
        found ->
            new StreamsGroupDescribeResponse(
                new StreamsGroupDescribeResponseData()
                    .setGroups(
                        named.results(
                            found.stream().map(group -> shown(call, group)),
                            id -> streamsError(id, GROUP_DENIED)))));
  }

  private static StreamsGroupDescribeResponseData.DescribedGroup shown(
      Call<StreamsGroupDescribeRequest> call,
      StreamsGroupDescribeResponseData.DescribedGroup group) {
    Rights rights = call.rights();
    if (!GroupTopics.of(group).stream().allMatch(rights::mayUseTopic)) {
      return streamsError(group.groupId(), TOPIC_DENIED).setErrorMessage(HIDDEN_TOPICS);
    }
    return call.request().data().includeAuthorizedOperations() && group.errorCode() == 0
        ? group.setAuthorizedOperations(AuthorizedOperations.onGroup(rights, group.groupId()))
        : group;
  }

  private static StreamsGroupDescribeResponseData.DescribedGroup streamsError(
      String id, short error) {
    return new StreamsGroupDescribeResponseData.DescribedGroup().setGroupId(id).setErrorCode(error);
  }

  public void shareDescribe(Call<ShareGroupDescribeRequest> call) {
    Named named = Named.of(call, call.request().data().groupIds());
    call.answerWhen(
        groups.service().shareGroupDescribe(call.context(), named.allowed()),
        found ->
            new ShareGroupDescribeResponse(
                new ShareGroupDescribeResponseData()
                    .setGroups(
                        named.results(
                            found.stream().map(group -> shown(call, group)),
                            id -> shareError(id, GROUP_DENIED)))));
  }

  private static ShareGroupDescribeResponseData.DescribedGroup shown(
      Call<ShareGroupDescribeRequest> call, ShareGroupDescribeResponseData.DescribedGroup group) {
    Rights rights = call.rights();
    if (!GroupTopics.of(group).stream().allMatch(rights::mayUseTopic)) {
      return shareError(group.groupId(), TOPIC_DENIED).setErrorMessage(HIDDEN_TOPICS);
    }
    for (var member : group.members()) {
      member.setSubscribedTopicNames(
          member.subscribedTopicNames().stream().filter(rights::seesTopic).toList());
    }
    return call.request().data().includeAuthorizedOperations() && group.errorCode() == 0
        ? group.setAuthorizedOperations(AuthorizedOperations.onGroup(rights, group.groupId()))
        : group;
  }

  private static ShareGroupDescribeResponseData.DescribedGroup shareError(String id, short error) {
    return new ShareGroupDescribeResponseData.DescribedGroup().setGroupId(id).setErrorCode(error);
  }

  public void delete(Call<DeleteGroupsRequest> call) {
    Named named = Named.of(call, call.request().data().groupsNames().stream().distinct().toList());
    call.answerWhen(
        groups
            .service()
            .deleteGroups(call.context(), named.allowed(), BufferSupplier.NO_CACHING)
            .thenApply(results -> audited(call, results)),
        results -> {
          named
              .denied()
              .forEach(
                  id ->
                      results.add(
                          new DeletableGroupResult().setGroupId(id).setErrorCode(GROUP_DENIED)));
          return new DeleteGroupsResponse(new DeleteGroupsResponseData().setResults(results));
        });
  }

  private DeletableGroupResultCollection audited(
      Call<?> call, DeletableGroupResultCollection results) {
    for (DeletableGroupResult result : results) {
      Errors error = Errors.forCode(result.errorCode());
      boolean isDone = error == Errors.NONE;
      audit.change(
          call.caller(),
          "delete-group",
          Resource.group(result.groupId()),
          isDone,
          isDone ? "" : error.name());
    }
    return results;
  }
}
