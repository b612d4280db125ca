package io.floe.gateway.kafka;

import io.floe.api.admin.tunnel.FloeRoute;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.metadata.FeatureLevel;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/// The requests that are served, with their versions; clients adapt to what is not listed.
///
/// The versions are pinned here instead of taken from Kafka's library. A new version can change
/// what a request means, so an upgrade of the library must not advertise one that no handler knows.
///
/// The list does not depend on the feature level, because a client keeps it for as long as its
/// connection lasts. It lacks two-phase commit (InitProducerId 6), and the versions of
/// AddPartitionsToTxn that only Kafka's brokers send.
final class SupportedApis {
  private record Range(int oldest, int newest) {}

  /// At level 2 of this feature, clients that know KIP-890's protocol use it.
  private static final String TRANSACTION_FEATURE = "transaction.version";

  private static final short TRANSACTION_VERSION = 2;

  /// Level 2 of this feature has dead-letter topics.
  private static final String SHARE_FEATURE = "share.version";

  private static final short SHARE_VERSION = 2;

  private static final Map<ApiKeys, Range> SERVED =
      new EnumMap<>(
          Map.ofEntries(
              served(ApiKeys.PRODUCE, 3, 13),
              served(ApiKeys.FETCH, 4, 18),
              served(ApiKeys.LIST_OFFSETS, 1, 11),
              served(ApiKeys.METADATA, 0, 13),
              served(ApiKeys.OFFSET_COMMIT, 2, 10),
              served(ApiKeys.OFFSET_FETCH, 1, 10),
              served(ApiKeys.FIND_COORDINATOR, 0, 6),
              served(ApiKeys.JOIN_GROUP, 0, 9),
              served(ApiKeys.HEARTBEAT, 0, 4),
              served(ApiKeys.LEAVE_GROUP, 0, 5),
              served(ApiKeys.SYNC_GROUP, 0, 5),
              served(ApiKeys.DESCRIBE_GROUPS, 0, 6),
              served(ApiKeys.LIST_GROUPS, 0, 5),
              served(ApiKeys.API_VERSIONS, 0, 4),
              served(ApiKeys.CREATE_TOPICS, 2, 7),
              served(ApiKeys.DELETE_TOPICS, 1, 6),
              served(ApiKeys.DELETE_RECORDS, 0, 2),
              served(ApiKeys.INIT_PRODUCER_ID, 0, 5),
              served(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2, 4),
              served(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 3),
              served(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4),
              served(ApiKeys.END_TXN, 0, 5),
              served(ApiKeys.WRITE_TXN_MARKERS, 1, 2),
              served(ApiKeys.TXN_OFFSET_COMMIT, 0, 5),
              served(ApiKeys.DESCRIBE_ACLS, 1, 3),
              served(ApiKeys.CREATE_ACLS, 1, 3),
              served(ApiKeys.DELETE_ACLS, 1, 3),
              served(ApiKeys.DESCRIBE_CONFIGS, 1, 4),
              served(ApiKeys.ALTER_CONFIGS, 0, 2),
              served(ApiKeys.DESCRIBE_LOG_DIRS, 1, 5),
              served(ApiKeys.CREATE_PARTITIONS, 0, 3),
              served(ApiKeys.DELETE_GROUPS, 0, 2),
              served(ApiKeys.ELECT_LEADERS, 0, 2),
              served(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, 1),
              served(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 1),
              served(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, 0),
              served(ApiKeys.OFFSET_DELETE, 0, 0),
              served(ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1),
              served(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1),
              served(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0),
              served(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0),
              served(ApiKeys.DESCRIBE_QUORUM, 0, 2),
              served(ApiKeys.DESCRIBE_CLUSTER, 0, 2),
              served(ApiKeys.DESCRIBE_PRODUCERS, 0, 0),
              served(ApiKeys.UNREGISTER_BROKER, 0, 0),
              served(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0),
              served(ApiKeys.LIST_TRANSACTIONS, 0, 2),
              served(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, 1),
              served(ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, 1),
              served(ApiKeys.LIST_CONFIG_RESOURCES, 0, 1),
              served(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, 0),
              served(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, 1),
              served(ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1),
              served(ApiKeys.SHARE_FETCH, 1, 2),
              served(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2),
              served(ApiKeys.ADD_RAFT_VOTER, 0, 1),
              served(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, 0),
              served(ApiKeys.STREAMS_GROUP_DESCRIBE, 0, 0),
              served(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, 1),
              served(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 0),
              served(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, 0)));

  private SupportedApis() {}

  private static Map.Entry<ApiKeys, Range> served(ApiKeys api, int oldest, int newest) {
    return Map.entry(api, new Range(oldest, newest));
  }

  static Collection<ApiKeys> all() {
    return Collections.unmodifiableSet(SERVED.keySet());
  }

  static short oldest(ApiKeys api) {
    return (short) Objects.requireNonNull(SERVED.get(api)).oldest();
  }

  static short newest(ApiKeys api) {
    return (short) Objects.requireNonNull(SERVED.get(api)).newest();
  }

  static boolean isServed(ApiKeys api, short version) {
    return SERVED.containsKey(api) && version >= oldest(api) && version <= newest(api);
  }

  static void handle(Call<ApiVersionsRequest> call, FeatureLevel level) {
    if (call.request().hasUnsupportedRequestVersion()) {
      call.refuse(Errors.UNSUPPORTED_VERSION.exception());
    } else if (!call.request().isValid()) {
      call.refuse(Errors.INVALID_REQUEST.exception("client software name or version is invalid"));
    } else {
      ApiVersionCollection versions = versions();
      if (call.exchange().session().listener().hasSasl()) {
        // LoginGate takes these before they come here.
        versions.add(
            new ApiVersion().setApiKey(ApiKeys.SASL_HANDSHAKE.id).setMaxVersion((short) 1));
        versions.add(
            new ApiVersion().setApiKey(ApiKeys.SASL_AUTHENTICATE.id).setMaxVersion((short) 2));
      }
      if (call.request().data().clientSoftwareName().equals(FloeRoute.CLIENT_SOFTWARE)) {
        versions.add(
            new ApiVersion().setApiKey(FloeRoute.API_KEY).setMaxVersion(FloeRoute.VERSION));
      }
      call.answer(new ApiVersionsResponse(features(level).setApiKeys(versions)));
    }
  }

  /// A client keeps the features with the highest epoch that any node has told it. The feature
  /// level serves as the epoch, since it only rises.
  private static ApiVersionsResponseData features(FeatureLevel level) {
    ApiVersionsResponseData data = new ApiVersionsResponseData();
    if (level.isAtLeast(FeatureLevel.TRANSACTIONS)) {
      data.setFinalizedFeaturesEpoch(level.number());
      addFeature(data, TRANSACTION_FEATURE, TRANSACTION_VERSION);
    }
    if (level.isAtLeast(FeatureLevel.SHARE_GROUPS)) {
      addFeature(data, SHARE_FEATURE, SHARE_VERSION);
    }
    return data;
  }

  private static void addFeature(ApiVersionsResponseData data, String name, short version) {
    data.supportedFeatures()
        .add(new SupportedFeatureKey().setName(name).setMinVersion(version).setMaxVersion(version));
    data.finalizedFeatures()
        .add(
            new FinalizedFeatureKey()
                .setName(name)
                .setMinVersionLevel(version)
                .setMaxVersionLevel(version));
  }

  private static ApiVersionCollection versions() {
    ApiVersionCollection versions = new ApiVersionCollection();
    for (ApiKeys api : SERVED.keySet()) {
      versions.add(
          new ApiVersion()
              .setApiKey(api.id)
              .setMinVersion(advertisedMin(api))
              .setMaxVersion(newest(api)));
    }
    return versions;
  }

  /// Older librdkafka takes a Produce that does not begin at 0 for a broker without compression and
  /// silently sends uncompressed. Versions 0 to 2 are still refused, as Kafka does (KAFKA-18659).
  private static short advertisedMin(ApiKeys api) {
    return api == ApiKeys.PRODUCE ? 0 : oldest(api);
  }
}
