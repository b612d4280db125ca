package io.floe.gateway.kafka.admin;

import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListConfigResourcesResponse;

/// ListConfigResources: what has configs. Topics, nodes, their loggers, and the groups that were
/// given some; there are no metrics subscriptions.
///
/// Thread-safety: stateless.
public final class ConfigResourceRequests {
  /// Before this version only subscriptions to client metrics are listed.
  private static final short ANY_TYPE_SINCE = 1;

  private static final Set<ConfigResource.Type> KNOWN =
      Set.of(
          ConfigResource.Type.TOPIC,
          ConfigResource.Type.BROKER,
          ConfigResource.Type.BROKER_LOGGER,
          ConfigResource.Type.CLIENT_METRICS,
          ConfigResource.Type.GROUP);

  private final MetadataView log;

  public ConfigResourceRequests(MetadataView log) {
    this.log = log;
  }

  public void list(Call<ListConfigResourcesRequest> call) {
    ListConfigResourcesResponseData data = new ListConfigResourcesResponseData();
    if (call.version() >= ANY_TYPE_SINCE) {
      Set<ConfigResource.Type> types = new LinkedHashSet<>();
      for (byte id : call.request().data().resourceTypes()) {
        ConfigResource.Type type = ConfigResource.Type.forId(id);
        if (!KNOWN.contains(type)) {
          call.refuse(
              Errors.UNSUPPORTED_VERSION.exception("resource type " + id + " has no configs"));
          return;
        }
        types.add(type);
      }
      if (types.isEmpty()) {
        types.addAll(KNOWN);
      }
      types.forEach(type -> data.configResources().addAll(resources(type)));
    }
    call.answer(new ListConfigResourcesResponse(data));
  }

  private List<ListConfigResourcesResponseData.ConfigResource> resources(ConfigResource.Type type) {
    MetadataState state = log.metadata();
    List<ListConfigResourcesResponseData.ConfigResource> resources = new ArrayList<>();
    switch (type) {
      case TOPIC -> state.topics().forEach(topic -> resources.add(resource(type, topic.name())));
      case BROKER, BROKER_LOGGER -> {
        for (NodeRecord node : Topology.brokers(log, state)) {
          resources.add(resource(type, node.id().toString()));
        }
      }
      case GROUP -> state.configuredGroups().forEach(id -> resources.add(resource(type, id)));
      default -> {}
    }
    return resources;
  }

  private static ListConfigResourcesResponseData.ConfigResource resource(
      ConfigResource.Type type, String name) {
    return new ListConfigResourcesResponseData.ConfigResource()
        .setResourceType(type.id())
        .setResourceName(name);
  }
}
