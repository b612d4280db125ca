package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.AuthorizingGateway.allow;
import static io.floe.model.security.AclOperation.ALL;
import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.CLUSTER_ACTION;
import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;
import static io.floe.model.security.AclOperation.IDEMPOTENT_WRITE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.gateway.GatewayLog;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Every request, report and tunnelled operation, with the least rights that it needs.
///
/// The cases use the topic `t`, and the groups `g`, `consumers`, `streams` and `workers`, which
/// read it.
final class AuthorizationCases {
  static final Resource T = Resource.topic("t");
  static final Resource G = Resource.group("g");
  static final Resource WORKERS = Resource.group(ShareBodies.WORKERS);
  static final Resource CLUSTER = Resource.CLUSTER;

  /// A right, and the error without it.
  ///
  /// @param acl null if only a superuser has the right
  record Need(@Nullable Acl acl, Errors error) {
    static final Need SUPERUSER = new Need(null, Errors.CLUSTER_AUTHORIZATION_FAILED);
  }

  /// One request.
  ///
  /// @param subject the report or tunnelled config; otherwise anything that tells cases apart
  /// @param needs in the order in which they are checked
  record Case(ApiKeys api, int version, String subject, ApiMessage request, List<Need> needs) {
    Acl[] acls() {
      return needs.stream().map(Need::acl).filter(Objects::nonNull).toArray(Acl[]::new);
    }

    @Override
    public String toString() {
      return api + " v" + version + " " + subject;
    }
  }

  private final AuthorizingGateway node;
  private final ApiKeys api;
  private final int version;
  private final List<Case> cases = new ArrayList<>();

  private AuthorizationCases(AuthorizingGateway node, ApiKeys api, int version) {
    this.node = node;
    this.api = api;
    this.version = version;
  }

  /// Creates the topics and groups that the cases use up.
  static List<Case> of(AuthorizingGateway node, ApiKeys api, int version) throws Exception {
    AuthorizationCases all = new AuthorizationCases(node, api, version);
    all.addAll();
    return all.cases;
  }

  private static Need need(AclOperation operation, Resource resource) {
    return new Need(
        allow(operation, resource), Errors.valueOf(resource.type() + "_AUTHORIZATION_FAILED"));
  }

  private void add(ApiMessage request, Need... needs) {
    add("", request, needs);
  }

  private void add(String subject, ApiMessage request, Need... needs) {
    cases.add(new Case(api, version, subject, request, List.of(needs)));
  }

  private void addAll() throws Exception {
    Uuid id = node.id("t");
    String fresh = api.name + "-" + version;
    Resource transaction = new Resource(ResourceType.TRANSACTIONAL_ID, "tx");
    switch (api) {
      case API_VERSIONS -> add(Requests.apiVersions());
      case DESCRIBE_CLUSTER -> add(Requests.describeCluster());
      case PRODUCE -> {
        add(Requests.produce("t", id, -1, RawClient.batch("x")), need(WRITE, T));
        add(
            "transaction",
            Requests.produce("t", id, -1, RawClient.batch("x")).setTransactionalId("tx"),
            need(WRITE, transaction),
            need(WRITE, T));
      }
      case FETCH -> {
        add(Requests.fetch("t", id, 0), need(READ, T));
        FetchRequestData broker = Requests.fetch("t", id, 0);
        add(
            "broker",
            version < 15
                ? broker.setReplicaId(2)
                : broker.setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2)),
            new Need(allow(CLUSTER_ACTION, CLUSTER), Errors.TOPIC_AUTHORIZATION_FAILED),
            need(READ, T));
      }
      case LIST_OFFSETS -> {
        add(Requests.listOffsets("t", -1), need(DESCRIBE, T));
        add("by time", Requests.listOffsets("t", 1), need(DESCRIBE, T));
      }
      case OFFSET_FOR_LEADER_EPOCH -> add(Requests.epochEnd("t", 1), need(DESCRIBE, T));
      case DELETE_RECORDS -> add(Requests.deleteRecords("t", 0), need(DELETE, T));
      case INIT_PRODUCER_ID -> {
        add(Requests.initProducerId(), need(IDEMPOTENT_WRITE, CLUSTER));
        add(
            "writer",
            Requests.initProducerId(),
            new Need(allow(WRITE, T), Errors.CLUSTER_AUTHORIZATION_FAILED));
        add(
            "transaction",
            Requests.initProducerId().setTransactionalId("tx"),
            need(WRITE, transaction));
      }
      case FIND_COORDINATOR -> {
        add(GroupBodies.request(api, version, id), need(DESCRIBE, G));
        if (version > 0) {
          add(
              "transaction",
              TransactionBodies.findCoordinator(version, "tx"),
              need(DESCRIBE, transaction));
        }
      }
      case ADD_PARTITIONS_TO_TXN ->
          add(TransactionBodies.addPartitions("t", 0), need(WRITE, transaction), need(WRITE, T));
      case ADD_OFFSETS_TO_TXN ->
          add(TransactionBodies.addOffsets(), need(WRITE, transaction), need(READ, G));
      case TXN_OFFSET_COMMIT ->
          add(
              TransactionBodies.commitOffset(fresh, "t"),
              need(WRITE, transaction),
              need(READ, Resource.group(fresh)),
              need(READ, T));
      case END_TXN -> add(TransactionBodies.commit(), need(WRITE, transaction));
      case WRITE_TXN_MARKERS ->
          add(TransactionBodies.abortMarker("t"), need(ALTER, CLUSTER), need(DESCRIBE, T));
      case LIST_TRANSACTIONS -> add(new ListTransactionsRequestData());
      case DESCRIBE_TRANSACTIONS ->
          add(TransactionBodies.describe("tx"), need(DESCRIBE, transaction));
      case DESCRIBE_PRODUCERS -> add(TransactionBodies.describeProducers("t", 0), need(READ, T));
      case METADATA -> {
        add(Requests.metadata("t"), need(DESCRIBE, T));
        add(
            "creation",
            Requests.metadata(fresh),
            need(DESCRIBE, Resource.topic(fresh)),
            need(CREATE, Resource.topic(fresh)));
      }
      case DESCRIBE_TOPIC_PARTITIONS -> add(Requests.describePartitions(9, "t"), need(DESCRIBE, T));
      case CREATE_TOPICS -> {
        add(Requests.createTopic(fresh), need(CREATE, Resource.topic(fresh)));
        add(
            "any",
            Requests.createTopic(fresh + "b"),
            new Need(allow(CREATE, CLUSTER), Errors.TOPIC_AUTHORIZATION_FAILED));
      }
      case DELETE_TOPICS -> {
        node.create(fresh);
        node.create(fresh + "b");
        add(Requests.deleteTopic(version, fresh), need(DELETE, Resource.topic(fresh)));
        add(
            "any",
            Requests.deleteTopic(version, fresh + "b"),
            new Need(allow(ALL, CLUSTER), Errors.TOPIC_AUTHORIZATION_FAILED));
      }
      case CREATE_PARTITIONS -> {
        node.create(fresh);
        add(Requests.createPartitions(fresh, 2), need(ALTER, Resource.topic(fresh)));
      }
      case DESCRIBE_CONFIGS -> addDescribeConfigs();
      case INCREMENTAL_ALTER_CONFIGS -> addAlterConfigs();
      case ALTER_CONFIGS -> {
        add(Requests.replaceConfigs("t", "retention.ms", "1000"), need(ALTER_CONFIGS, T));
        AlterConfigsRequestData draining =
            Requests.replaceConfigs("", AdminConfigs.DRAINING_NODES, "");
        draining
            .resources()
            .forEach(resource -> resource.setResourceType(ConfigResource.Type.BROKER.id()));
        add("draining", draining, need(ALTER, CLUSTER));
      }
      case LIST_CONFIG_RESOURCES ->
          add(AdminRequests.listConfigResources(version, 2), need(DESCRIBE_CONFIGS, CLUSTER));
      case DESCRIBE_QUORUM ->
          add(Requests.describeQuorum("__cluster_metadata"), need(DESCRIBE, CLUSTER));
      case ADD_RAFT_VOTER -> add(Requests.addVoter(9), need(ALTER, CLUSTER));
      case UNREGISTER_BROKER ->
          add(new UnregisterBrokerRequestData().setBrokerId(9), need(ALTER, CLUSTER));
      case ALTER_PARTITION_REASSIGNMENTS -> {
        add("leader transfer", Requests.reassign("__cluster_metadata", 9), need(ALTER, CLUSTER));
        add(Requests.reassign("t", GatewayLog.NODE.value()), need(ALTER, CLUSTER));
      }
      case LIST_PARTITION_REASSIGNMENTS ->
          add(AdminRequests.listReassignments("t", 0), need(DESCRIBE, CLUSTER));
      case ELECT_LEADERS -> {
        add(AdminRequests.electLeaders(version, 0, "t"), need(ALTER, CLUSTER));
        if (version > 0) {
          // Version 0 has no field for an error without a partition.
          add("all", AdminRequests.electLeaders(version, 0, null), need(ALTER, CLUSTER));
        }
      }
      case DESCRIBE_LOG_DIRS ->
          add(
              AdminRequests.logDirs("t", 0),
              version < 3
                  ? new Need(allow(DESCRIBE, CLUSTER), Errors.NONE)
                  : need(DESCRIBE, CLUSTER));
      case DESCRIBE_ACLS -> add(AdminRequests.describeAcls(), need(DESCRIBE, CLUSTER));
      case CREATE_ACLS -> add(AdminRequests.createAcls(), need(ALTER, CLUSTER));
      case DELETE_ACLS -> add(AdminRequests.deleteAcls(), need(ALTER, CLUSTER));
      case DESCRIBE_CLIENT_QUOTAS ->
          add(AdminRequests.describeQuotas(), need(DESCRIBE_CONFIGS, CLUSTER));
      case ALTER_CLIENT_QUOTAS ->
          add(AdminRequests.alterQuotas().setValidateOnly(true), need(ALTER_CONFIGS, CLUSTER));
      case DESCRIBE_USER_SCRAM_CREDENTIALS ->
          add(AdminRequests.describeScram("bob"), need(DESCRIBE, CLUSTER));
      case ALTER_USER_SCRAM_CREDENTIALS ->
          add(
              new AlterUserScramCredentialsRequestData()
                  .setDeletions(
                      List.of(
                          new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                              .setName("bob")
                              .setMechanism((byte) 1))),
              need(ALTER, CLUSTER));
      case DELETE_GROUPS -> {
        node.commit("t", fresh);
        add(GroupBodies.deleteGroup(fresh), need(DELETE, Resource.group(fresh)));
      }
      case DELETE_SHARE_GROUP_OFFSETS -> {
        ShareBodies.start(node.admin, fresh, "t", 0);
        add(ShareBodies.delete(fresh), need(DELETE, Resource.group(fresh)), need(READ, T));
      }
      case LIST_GROUPS -> add(GroupBodies.request(api, version, id));
      default -> add(GroupBodies.request(api, version, id), groupNeeds());
    }
  }

  private Need[] groupNeeds() {
    return switch (api) {
      case DESCRIBE_GROUPS -> new Need[] {need(DESCRIBE, G)};
      case JOIN_GROUP -> new Need[] {need(READ, Resource.group("join-" + version))};
      case SYNC_GROUP, HEARTBEAT, LEAVE_GROUP -> new Need[] {need(READ, G)};
      case OFFSET_COMMIT -> new Need[] {need(READ, G), need(READ, T)};
      case OFFSET_FETCH -> new Need[] {need(DESCRIBE, G), need(DESCRIBE, T)};
      case OFFSET_DELETE -> new Need[] {need(DELETE, G), need(READ, T)};
      case CONSUMER_GROUP_HEARTBEAT ->
          new Need[] {need(READ, Resource.group("beat-" + version)), need(DESCRIBE, T)};
      case STREAMS_GROUP_HEARTBEAT ->
          new Need[] {need(READ, Resource.group("streams-" + version)), need(DESCRIBE, T)};
      case CONSUMER_GROUP_DESCRIBE ->
          new Need[] {need(DESCRIBE, Resource.group("consumers")), need(DESCRIBE, T)};
      case STREAMS_GROUP_DESCRIBE ->
          new Need[] {need(DESCRIBE, Resource.group("streams")), need(DESCRIBE, T)};
      case SHARE_GROUP_HEARTBEAT ->
          new Need[] {need(READ, Resource.group("share-" + version)), need(DESCRIBE, T)};
      case SHARE_GROUP_DESCRIBE, DESCRIBE_SHARE_GROUP_OFFSETS ->
          new Need[] {need(DESCRIBE, WORKERS), need(DESCRIBE, T)};
      case SHARE_FETCH -> new Need[] {need(READ, WORKERS), need(READ, T)};
      // Its topics count only in a session, which ShareRequestsTest has.
      case SHARE_ACKNOWLEDGE -> new Need[] {need(READ, WORKERS)};
      case ALTER_SHARE_GROUP_OFFSETS ->
          new Need[] {need(READ, Resource.group("reset-" + version)), need(READ, T)};
      default -> throw new AssertionError(api + " is served and has no authorization case");
    };
  }

  private void addDescribeConfigs() {
    describe(ConfigResource.Type.TOPIC, "t", need(DESCRIBE_CONFIGS, T));
    describe(ConfigResource.Type.GROUP, "g", need(DESCRIBE_CONFIGS, G));
    describe(ConfigResource.Type.BROKER, "7", need(DESCRIBE_CONFIGS, CLUSTER));
    describe(ConfigResource.Type.BROKER, "", need(DESCRIBE_CONFIGS, CLUSTER));
    describe(ConfigResource.Type.BROKER_LOGGER, "7", need(DESCRIBE_CONFIGS, CLUSTER));
    describe(
        ConfigResource.Type.BROKER, AdminConfigs.UPGRADE_STATUS_OF + "7", need(DESCRIBE, CLUSTER));
    describe(ConfigResource.Type.TOPIC, AdminConfigs.DOCTOR, need(DESCRIBE, CLUSTER));
    describe(ConfigResource.Type.TOPIC, AdminConfigs.REBALANCE, need(DESCRIBE, CLUSTER));
    describe(ConfigResource.Type.TOPIC, AdminConfigs.BACKUP, Need.SUPERUSER);
    describe(ConfigResource.Type.TOPIC, AdminConfigs.SEGMENTS_OF + "t", need(DESCRIBE, T));
    describe(ConfigResource.Type.TOPIC, AdminConfigs.ASSIGNMENT_OF + "t", need(DESCRIBE, T));
    describe(ConfigResource.Type.TOPIC, AdminConfigs.CHAIN_OF + "t", need(DESCRIBE, T));
    describe(ConfigResource.Type.TOPIC, AdminConfigs.COMPACTION_OF + "t", need(DESCRIBE, T));
  }

  private void describe(ConfigResource.Type type, String name, Need need) {
    add(name, Requests.describeConfigs(version, type.id(), name), need);
  }

  private void addAlterConfigs() {
    Need alter = need(ALTER, CLUSTER);
    alter(
        ConfigResource.Type.TOPIC, "t", OpType.SET, "retention.ms", "9000", need(ALTER_CONFIGS, T));
    alter(
        ConfigResource.Type.GROUP,
        "g",
        OpType.SET,
        "consumer.session.timeout.ms",
        "50000",
        need(ALTER_CONFIGS, G));
    alter(
        ConfigResource.Type.BROKER,
        "7",
        OpType.DELETE,
        "num.io.threads",
        "",
        need(ALTER_CONFIGS, CLUSTER));
    alter(
        ConfigResource.Type.BROKER,
        "",
        OpType.SET,
        "log.roll.ms",
        "90000",
        need(ALTER_CONFIGS, CLUSTER));
    alter(
        ConfigResource.Type.BROKER_LOGGER,
        "7",
        OpType.SET,
        "root",
        "WARN",
        need(ALTER_CONFIGS, CLUSTER));
    alter(ConfigResource.Type.BROKER, "", OpType.SUBTRACT, AdminConfigs.DRAINING_NODES, "7", alter);
    alter(
        ConfigResource.Type.TOPIC,
        AdminConfigs.COMPACTION_OF + "absent",
        OpType.APPEND,
        AdminConfigs.START,
        "1:*",
        need(DELETE, Resource.topic("absent")));
    operate(AdminConfigs.VERIFY, "token:t", alter);
    operate(AdminConfigs.MOVES, "t:0:1:8", alter);
    operate(AdminConfigs.UNASSIGN, "t:*", alter);
    operate(AdminConfigs.FINALIZE_UPGRADE, "3", alter);
    operate(AdminConfigs.FORCE_SEAL, "t:0:why", Need.SUPERUSER);
    operate(AdminConfigs.GIVE_UP, "t:0:8:why", Need.SUPERUSER);
  }

  private void operate(String config, String value, Need need) {
    alter(ConfigResource.Type.BROKER, "7", OpType.APPEND, config, value, need);
  }

  private void alter(
      ConfigResource.Type type,
      String name,
      OpType operation,
      String config,
      String value,
      Need need) {
    add(config, alterConfig(type, name, operation, config, value), need);
  }

  static IncrementalAlterConfigsRequestData alterConfig(
      ConfigResource.Type type, String name, OpType operation, String config, String value) {
    IncrementalAlterConfigsRequestData request =
        Requests.alterConfig(name, operation.id(), config, value);
    request.resources().forEach(resource -> resource.setResourceType(type.id()));
    return request;
  }
}
