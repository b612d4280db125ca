package io.floe.gateway.kafka;

import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.jspecify.annotations.Nullable;

/// More of [Requests]: those of administrators.
final class AdminRequests {
  private AdminRequests() {}

  static DescribeLogDirsRequestData logDirs(String topic, Integer... partitions) {
    DescribeLogDirsRequestData data = new DescribeLogDirsRequestData();
    data.topics()
        .add(
            new DescribeLogDirsRequestData.DescribableLogDirTopic()
                .setTopic(topic)
                .setPartitions(List.of(partitions)));
    return data;
  }

  /// @param topic its partition 0; null for all topics
  static ElectLeadersRequestData electLeaders(int version, int type, @Nullable String topic) {
    ElectLeadersRequestData data = new ElectLeadersRequestData().setTopicPartitions(null);
    if (version >= 1) {
      data.setElectionType((byte) type);
    }
    if (topic != null) {
      ElectLeadersRequestData.TopicPartitionsCollection topics =
          new ElectLeadersRequestData.TopicPartitionsCollection();
      topics.add(
          new ElectLeadersRequestData.TopicPartitions().setTopic(topic).setPartitions(List.of(0)));
      data.setTopicPartitions(topics);
    }
    return data;
  }

  static ListPartitionReassignmentsRequestData listReassignments(
      String topic, Integer... partitions) {
    return new ListPartitionReassignmentsRequestData()
        .setTopics(
            List.of(
                new ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics()
                    .setName(topic)
                    .setPartitionIndexes(List.of(partitions))));
  }

  static ListConfigResourcesRequestData listConfigResources(int version, int type) {
    ListConfigResourcesRequestData data = new ListConfigResourcesRequestData();
    return version == 0 ? data : data.setResourceTypes(List.of((byte) type));
  }

  static DescribeAclsRequestData describeAcls() {
    return new DescribeAclsRequestData()
        .setResourceTypeFilter((byte) 1)
        .setResourceNameFilter(null)
        .setPatternTypeFilter((byte) 3)
        .setPrincipalFilter(null)
        .setHostFilter(null)
        .setOperation((byte) 1)
        .setPermissionType((byte) 1);
  }

  static CreateAclsRequestData createAcls() {
    return new CreateAclsRequestData()
        .setCreations(
            List.of(
                new CreateAclsRequestData.AclCreation()
                    .setResourceType((byte) 2)
                    .setResourceName("t")
                    .setPrincipal("User:a")
                    .setHost("*")
                    .setOperation((byte) 3)
                    .setPermissionType((byte) 3)));
  }

  static DeleteAclsRequestData deleteAcls() {
    return new DeleteAclsRequestData()
        .setFilters(
            List.of(
                new DeleteAclsRequestData.DeleteAclsFilter()
                    .setResourceTypeFilter((byte) 2)
                    .setResourceNameFilter("t")
                    .setPatternTypeFilter((byte) 3)
                    .setPrincipalFilter(null)
                    .setHostFilter(null)
                    .setOperation((byte) 3)
                    .setPermissionType((byte) 3)));
  }

  static DescribeClientQuotasRequestData describeQuotas() {
    return new DescribeClientQuotasRequestData()
        .setComponents(
            List.of(
                new DescribeClientQuotasRequestData.ComponentData()
                    .setEntityType("user")
                    .setMatchType((byte) 2)
                    .setMatch(null)));
  }

  static AlterClientQuotasRequestData alterQuotas() {
    return new AlterClientQuotasRequestData()
        .setEntries(
            List.of(
                new AlterClientQuotasRequestData.EntryData()
                    .setEntity(
                        List.of(
                            new AlterClientQuotasRequestData.EntityData()
                                .setEntityType("user")
                                .setEntityName(null)))
                    .setOps(
                        List.of(
                            new AlterClientQuotasRequestData.OpData()
                                .setKey("producer_byte_rate")
                                .setValue(1e12)))));
  }

  static DescribeUserScramCredentialsRequestData describeScram(String... users) {
    DescribeUserScramCredentialsRequestData data =
        new DescribeUserScramCredentialsRequestData().setUsers(null);
    if (users.length > 0) {
      data.setUsers(
          Arrays.stream(users)
              .map(user -> new DescribeUserScramCredentialsRequestData.UserName().setName(user))
              .toList());
    }
    return data;
  }

  static AlterUserScramCredentialsRequestData setScram(String user) {
    return new AlterUserScramCredentialsRequestData()
        .setUpsertions(
            List.of(
                new AlterUserScramCredentialsRequestData.ScramCredentialUpsertion()
                    .setName(user)
                    .setMechanism((byte) 1)
                    .setIterations(4096)
                    .setSalt(new byte[16])
                    .setSaltedPassword(new byte[32])));
  }
}
