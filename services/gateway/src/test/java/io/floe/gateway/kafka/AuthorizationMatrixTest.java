package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.AuthorizingGateway.bytes;
import static io.floe.gateway.kafka.AuthorizingGateway.errors;
import static io.floe.gateway.kafka.AuthorizingGateway.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.gateway.kafka.AuthorizationCases.Case;
import io.floe.gateway.kafka.AuthorizationCases.Need;
import io.floe.gateway.kafka.AuthorizingGateway.Checks;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs [AuthorizationCases] for every served request, so one without a rule or a case fails. The
/// full suite runs every version, the default suite the oldest and the newest.
final class AuthorizationMatrixTest {
  private static final boolean IS_FULL = Boolean.getBoolean("floe.test.full");
  private static final String MARKER = "marker";

  @TempDir Path directory;

  private AuthorizingGateway start(String mode, Checks checks) throws Exception {
    AuthorizingGateway node = new AuthorizingGateway(directory, mode, checks);
    Uuid id = node.create("t");
    node.create(MARKER);
    node.startCoordinator("t");
    node.commit("t", "g");
    node.commit(MARKER, "g", MARKER);
    send(node.admin, ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, RawClient.batch("a")));
    send(
        node.admin,
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        1,
        GroupBodies.consumerHeartbeat(1, "consumers"));
    send(node.admin, ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, GroupBodies.streamsHeartbeat("streams"));
    ShareBodies.join(node.admin);
    return node;
  }

  private static List<Case> cases(AuthorizingGateway node) throws Exception {
    List<Case> cases = new ArrayList<>();
    for (ApiKeys api : SupportedApis.all()) {
      for (int v = SupportedApis.oldest(api); v <= SupportedApis.newest(api); v++) {
        if (IS_FULL || v == SupportedApis.oldest(api) || v == SupportedApis.newest(api)) {
          cases.addAll(AuthorizationCases.of(node, api, v));
        }
      }
    }
    return cases;
  }

  private static AbstractResponse run(RawClient client, Case each) throws IOException {
    return send(client, each.api(), each.version(), each.request());
  }

  /// The errors of each case, which runs as the client that `prepare` returns.
  private static List<String> outcomes(AuthorizingGateway node, Function<Case, RawClient> prepare)
      throws Exception {
    List<String> outcomes = new ArrayList<>();
    for (Case each : cases(node)) {
      outcomes.add(each + " " + errors(run(prepare.apply(each), each)));
    }
    return outcomes;
  }

  private List<String> outcomesOfTheSuperuser() throws Exception {
    try (AuthorizingGateway node = start("enforce", Checks.BOTH)) {
      List<String> outcomes = outcomes(node, _ -> node.admin);
      assertThat(outcomes)
          .noneMatch(
              each ->
                  each.contains("AUTHORIZATION_FAILED") || each.contains("UNKNOWN_SERVER_ERROR"));
      return outcomes;
    }
  }

  /// The node API has no guards here, so whatever the listener lets through takes effect.
  @Test
  void aMissingRightDeniesAndNothingChangesOrShows() throws Exception {
    try (AuthorizingGateway node = start("enforce", Checks.LISTENER)) {
      for (Case each : cases(node)) {
        for (Need missing : each.needs()) {
          node.grant(allBut(each, missing));
          assertDenied(node, each, missing.error());
        }
        node.grant();
        assertDenied(
            node, each, each.needs().isEmpty() ? Errors.NONE : each.needs().getFirst().error());
      }
    }
  }

  /// The other rights of a case, and every right on its resources that does not stand for the
  /// missing one.
  private static Acl[] allBut(Case each, Need missing) {
    Set<Acl> acls = new HashSet<>(List.of(each.acls()));
    Acl lacking = missing.acl();
    if (lacking == null) {
      acls.add(AuthorizingGateway.allow(AclOperation.ALL, Resource.CLUSTER));
      acls.add(AuthorizingGateway.allow(AclOperation.ALL, Resource.topic("*")));
    } else {
      acls.remove(lacking);
      Resource resource = new Resource(lacking.resourceType(), lacking.name());
      Set<AclOperation> others =
          switch (lacking.operation()) {
            case ALL -> Set.of(AclOperation.ALTER);
            case DESCRIBE -> Set.of(AclOperation.ALTER_CONFIGS);
            case DESCRIBE_CONFIGS -> Set.of(AclOperation.ALTER, AclOperation.READ);
            default -> EnumSet.complementOf(EnumSet.of(AclOperation.ALL, lacking.operation()));
          };
      others.stream()
          // Either of two rights on the cluster allows WriteTxnMarkers.
          .filter(
              other ->
                  each.api() != ApiKeys.WRITE_TXN_MARKERS || other != AclOperation.CLUSTER_ACTION)
          .forEach(operation -> acls.add(AuthorizingGateway.allow(operation, resource)));
    }
    return acls.toArray(Acl[]::new);
  }

  private static void assertDenied(AuthorizingGateway node, Case each, Errors expected)
      throws Exception {
    List<Object> before = state(node);
    node.calls.clear();
    AbstractResponse response = run(node.alice, each);
    assertThat(errors(response))
        .as("%s", each)
        .isEqualTo(expected == Errors.NONE ? Set.of() : Set.of(expected));
    assertThat(bytes(response, each.version())).as("%s", each).doesNotContain(MARKER);
    assertThat(node.calls).as("%s", each).allMatch(call -> call.startsWith("Access."));
    assertThat(state(node)).as("%s", each).isEqualTo(before);
  }

  private static List<Object> state(AuthorizingGateway node) throws IOException {
    ListGroupsResponseData groups =
        node.admin.call(ApiKeys.LIST_GROUPS, 0, new ListGroupsRequestData());
    return List.of(
        node.log.metadata().version(),
        node.log.transactions.calls.size(),
        node.log.memory("t", 0).logEndOffset(),
        groups.groups().stream().map(group -> group.groupId()).sorted().toList(),
        node.admin.call(
            ApiKeys.OFFSET_FETCH, 7, new OffsetFetchRequestData().setGroupId("g").setTopics(null)));
  }

  @Test
  void theLeastRightsAchieveWhatTheSuperuserDoes() throws Exception {
    List<String> expected = outcomesOfTheSuperuser();
    try (AuthorizingGateway node = start("enforce", Checks.BOTH)) {
      Function<Case, RawClient> prepare =
          each -> {
            node.grant(each.acls());
            return each.needs().contains(Need.SUPERUSER) ? node.admin : node.alice;
          };
      assertThat(outcomes(node, prepare)).containsExactlyElementsOf(expected);
    }
  }

  @Test
  @Tag("full")
  void modeLogDeniesNothing() throws Exception {
    List<String> expected = outcomesOfTheSuperuser();
    try (AuthorizingGateway node = start("log", Checks.BOTH)) {
      assertThat(outcomes(node, _ -> node.alice)).containsExactlyElementsOf(expected);
      assertThat(node.ask(new MetadataRequestData().setTopics(null)).toString()).contains(MARKER);
      assertThat(node.ask(new ListGroupsRequestData()).toString()).contains(MARKER);
    }
  }

  /// The listener checks nothing here, as if the ACLs had changed just after its check.
  @Test
  @Tag("full")
  void aDenialOfTheNodeApiBecomesAnAuthorizationError() throws Exception {
    Set<ApiKeys> denied = EnumSet.noneOf(ApiKeys.class);
    try (AuthorizingGateway node = start("enforce", Checks.NODE_API)) {
      // Without any right on a topic, the node API hides its partitions.
      node.grant(AuthorizingGateway.allow(AclOperation.DESCRIBE, AuthorizationCases.T));
      for (Case each : cases(node)) {
        Set<Errors> errors = errors(run(node.alice, each));
        assertThat(errors)
            .as("%s", each)
            .doesNotContain(
                Errors.UNKNOWN_SERVER_ERROR,
                Errors.REQUEST_TIMED_OUT,
                Errors.COORDINATOR_LOAD_IN_PROGRESS,
                Errors.INVALID_REQUEST);
        if (each.needs().stream().anyMatch(need -> errors.contains(need.error()))) {
          denied.add(each.api());
        }
      }
    }
    assertThat(denied)
        .contains(
            ApiKeys.PRODUCE,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN,
            ApiKeys.WRITE_TXN_MARKERS,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.DESCRIBE_QUORUM,
            ApiKeys.ADD_RAFT_VOTER,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS);
  }

  @Test
  void everyReportAndTunnelledOperationHasACase() throws Exception {
    List<String> reports = new ArrayList<>();
    for (Field field : AdminConfigs.class.getFields()) {
      if (field.get(null) instanceof String name
          && name.startsWith(AdminConfigs.REPORT_PREFIX)
          && !name.equals(AdminConfigs.REPORT_PREFIX)) {
        reports.add(name.endsWith(":") ? name + "t" : name);
      }
    }
    try (AuthorizingGateway node = new AuthorizingGateway(directory, "enforce", Checks.BOTH)) {
      node.create("t");
      assertThat(AuthorizationCases.of(node, ApiKeys.DESCRIBE_CONFIGS, 4))
          .map(Case::subject)
          .containsAll(reports);
      assertThat(AuthorizationCases.of(node, ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1))
          .map(Case::subject)
          .containsAll(NodeOperation.CONFIGS);
    }
    assertThat(reports).contains(AdminConfigs.DOCTOR);
  }
}
