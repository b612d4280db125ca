package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.log.MetadataView;
import io.floe.gateway.group.GroupConfigChanges;
import io.floe.gateway.group.GroupConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.jspecify.annotations.Nullable;

/// The configs of consumer groups, which need not exist yet.
///
/// Thread-safety: stateless.
final class GroupConfigRequests {
  private final GroupConfigChanges changes;
  private final GroupConfigs configs;

  GroupConfigRequests(MetadataView log, Admin admin, GroupConfigs configs) {
    changes = new GroupConfigChanges(log, admin, configs);
    this.configs = configs;
  }

  List<DescribeConfigsResourceResult> describe(
      DescribeConfigsRequest request, DescribeConfigsResource resource) {
    Map<String, String> set = changes.inForce(resource.resourceName());
    List<DescribeConfigsResourceResult> entries = new ArrayList<>();
    for (ConfigDef.ConfigKey key : configs.all().values()) {
      if (ConfigRequests.isWanted(resource, key.name)) {
        entries.add(entry(request, key, set.get(key.name)));
      }
    }
    return entries;
  }

  private DescribeConfigsResourceResult entry(
      DescribeConfigsRequest request, ConfigDef.ConfigKey key, @Nullable String set) {
    List<GroupConfigs.Value> values = configs.values(key, set);
    DescribeConfigsResourceResult entry =
        new DescribeConfigsResourceResult()
            .setName(key.name)
            .setValue(values.getFirst().value())
            .setReadOnly(false)
            .setIsSensitive(false)
            .setConfigSource(values.getFirst().source().id())
            .setConfigType(DescribeConfigsResponse.ConfigType.valueOf(key.type.name()).id())
            .setDocumentation(request.data().includeDocumentation() ? key.documentation : null);
    if (request.data().includeSynonyms()) {
      values.forEach(value -> entry.synonyms().add(synonym(value)));
    }
    return entry;
  }

  private static DescribeConfigsSynonym synonym(GroupConfigs.Value value) {
    return new DescribeConfigsSynonym()
        .setName(value.name())
        .setValue(value.value())
        .setSource(value.source().id());
  }

  CompletableFuture<ApiError> alter(
      Caller caller, AlterConfigsResource resource, boolean validateOnly) {
    List<ConfigUpdate> updates = new ArrayList<>();
    for (AlterableConfig config : resource.configs()) {
      OpType operation = OpType.forId(config.configOperation());
      String value = config.value();
      if (operation == OpType.DELETE) {
        updates.add(new ConfigUpdate(config.name(), null));
      } else if (operation == OpType.SET && value != null) {
        updates.add(new ConfigUpdate(config.name(), value));
      } else {
        return refused(
            Errors.INVALID_REQUEST, config.name() + " can be set to a value, or deleted; not more");
      }
    }
    return Outcomes.await(
        Outcomes.ALTER_TIMEOUT_MILLIS,
        () -> changes.alter(caller, resource.resourceName(), updates, validateOnly));
  }
}
