package io.floe.api.limits;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A limit at which a node refuses requests. `docs/operating/limits.md` lists them all.
public enum Limit {
  KAFKA_CONNECTIONS(setting("floe.gateway.connections-max"), "close unused connections"),
  KAFKA_CONNECTIONS_PER_ADDRESS(
      setting("floe.gateway.connections-per-address-max"), "close unused connections"),
  KAFKA_REQUEST_BYTES(
      setting("floe.gateway.request-bytes-max"),
      "lower the client's max.request.size; a client of another protocol also causes this"),
  KAFKA_OTHER_REQUEST_BYTES(
      setting("floe.gateway.other-request-bytes-max"), "name fewer items in one request"),
  KAFKA_BATCH_BYTES(setting("floe.gateway.batch-bytes-max"), "send smaller batches"),
  KAFKA_TOPIC_NAME(setting("floe.gateway.topic-name-length-max"), "use a shorter name"),
  KAFKA_REQUEST_ITEMS(fixed("the items of a Kafka request"), "name fewer items in one request"),

  NATIVE_CONNECTIONS(setting("floe.native.connections-max"), "let streams share a ClientLog"),
  NATIVE_FRAME_BYTES(
      setting("floe.native.frame-bytes-max"),
      "send smaller requests; a client of another protocol also causes this"),
  NATIVE_BATCH_BYTES(setting("floe.native.batch-bytes-max"), "send smaller batches"),

  WALRUS_CONNECTIONS(setting("floe.walrus.connections-max"), "close unused connections"),
  WALRUS_REQUEST_BYTES(
      fixed("the size of a Walrus request"), "send larger records over another protocol"),

  HTTP_CONNECTIONS(setting("floe.http.connections-max"), "close unused connections"),
  HTTP_REQUESTS(setting("floe.http.requests-max"), "send fewer requests at once"),
  HTTP_HEADER_BYTES(setting("floe.http.header-bytes-max"), "send a shorter URL and headers"),
  HTTP_BODY_BYTES(setting("floe.http.body-bytes-max"), "split the request"),
  HTTP_REQUEST_MEMORY(setting("floe.http.request-memory"), "send fewer large requests at once"),
  HTTP_SCRAPES(fixed("concurrent scrapes"), "scrape /metrics less often"),
  HTTP_REQUEST_PARTS(fixed("the size of a part of an HTTP request"), "split the request"),

  LOGIN_FRAME_BYTES(
      setting("floe.security.authentication.frame-bytes-max"),
      "check that the client uses the listener's protocol"),
  PENDING_LOGINS(
      setting("floe.security.authentication.pending-max"), "let fewer clients log in at once"),
  PENDING_LOGINS_PER_ADDRESS(
      setting("floe.security.authentication.pending-per-address-max"),
      "let fewer clients log in at once"),
  WRONG_PASSWORDS(
      fixed("the rate of wrong passwords"), "stop the client that sends them, or use SCRAM"),

  CONNECTION_RATE(quota("connection_creation_rate"), "let the client reuse its connections"),
  PARTITION_MUTATION_RATE(quota("controller_mutation_rate"), "create and delete topics slowly"),
  HTTP_QUOTA(quota("of an HTTP client"), "let the client wait as Retry-After says"),

  MESSAGE_BYTES(topicSetting("max.message.bytes"), "send smaller batches"),
  DECOMPRESSED_RECORD_BYTES(topicSetting("max.decompressed.message.bytes"), "send smaller records"),
  TIMESTAMP(
      topicSetting("message.timestamp.before.max.ms or message.timestamp.after.max.ms"),
      "correct the producer's clock"),
  DECOMPRESSED_BATCH_BYTES(fixed("the size of a decompressed batch"), "send smaller batches"),
  VALIDATION_WORK(
      fixed("the work of validating a batch"),
      "simplify the schema, or set floe.schema.validation=id"),
  RECOMPRESSION_MEMORY(
      fixed("the memory for recompressed batches"), "produce with the topic's compression.type"),

  PENDING_APPENDS(
      setting("floe.partition.pending-bytes-max"), "look for a slow disk, or add partitions"),
  APPENDS_IN_FLIGHT(
      setting("floe.partition.inflight-batches-max or floe.partition.inflight-bytes-max"),
      "look for a slow disk or replica; batches that wait for a transaction coordinator count"
          + " against floe.partition.roll-queue-batches-max and roll-queue-bytes-max instead"),
  ROLL_QUEUE(
      setting("floe.partition.roll-queue-batches-max or floe.partition.roll-queue-bytes-max"),
      "look for a slow metadata quorum"),
  DISK_SPACE(fixed("free disk space"), "enlarge the disk, delete topics or lower their retention"),

  TRANSACTION_TIMEOUT(
      setting("floe.transactions.max-timeout"), "lower the producer's transaction.timeout.ms"),
  TRANSACTIONAL_IDS(setting("floe.transactions.max-ids"), "end transactions sooner"),
  TRANSACTIONAL_ID_BYTES(setting("floe.transactions.max-id-size"), "use a shorter id"),
  OPEN_TRANSACTIONS(setting("floe.transactions.max-open"), "end transactions sooner"),
  TRANSACTION_PARTITIONS(setting("floe.transactions.max-partitions"), "split the transaction"),
  WAITING_TRANSACTION_REQUESTS(
      setting("floe.transactions.max-waiting-requests"), "look for a slow disk or replica"),
  PARTITION_TRANSACTIONS(
      fixed("open transactions per partition"), "end transactions sooner, or add partitions"),

  TRANSACTION_PATTERN(fixed("a pattern of transactional ids"), "use a simpler pattern"),

  CLASSIC_GROUP_SIZE(setting("floe.groups.kafka.group.max.size"), "run fewer members"),
  CONSUMER_GROUP_SIZE(setting("floe.groups.kafka.group.consumer.max.size"), "run fewer members"),
  STREAMS_GROUP_SIZE(setting("floe.groups.kafka.group.streams.max.size"), "run fewer members"),
  SHARE_GROUP_SIZE(setting("floe.groups.kafka.group.share.max.size"), "run fewer members"),
  SHARE_SESSIONS(
      setting("floe.groups.kafka.group.share.max.share.sessions"), "run fewer share consumers"),
  SESSION_TIMEOUT_MIN(
      setting("floe.groups.kafka.group.min.session.timeout.ms"),
      "raise the consumer's session.timeout.ms"),
  SESSION_TIMEOUT_MAX(
      setting("floe.groups.kafka.group.max.session.timeout.ms"),
      "lower the consumer's session.timeout.ms"),
  OFFSET_METADATA_BYTES(
      setting("floe.groups.kafka.offset.metadata.max.bytes"), "commit shorter metadata"),
  GROUP_WRITE_BYTES(
      fixed("the size of one change of a group"),
      "commit fewer partitions at once, or use fewer members or smaller subscriptions"),
  GROUP_UNCOMMITTED_BYTES(
      fixed("the uncommitted changes of groups"), "look for a slow disk or replica"),

  TOPIC_PARTITIONS(fixed("the partitions of a topic"), "ask for fewer partitions"),
  CLUSTER_PARTITIONS(fixed("the partitions of a cluster"), "delete unused topics"),
  GROUP_CONFIGS(fixed("group configs"), "delete the configs of unused groups"),
  USERS(fixed("the users of a cluster"), "delete unused users"),
  ACLS(fixed("ACLs"), "replace literal ACLs by prefixed ones"),
  QUOTA_ENTITIES(fixed("the quotas of a cluster"), "replace single quotas by a default"),
  SCHEMA_BYTES(fixed("the size of a schema"), "split the schema with references"),
  SCHEMAS(fixed("the size of the schema registry"), "delete unused subjects permanently"),
  METADATA_CHANGES(fixed("metadata changes"), "make fewer or smaller changes at once");

  /// @param change how an operator changes the limit; null if it is fixed
  private record Name(String kind, String text, @Nullable String change) {}

  private final String key;
  private final String title;
  private final String advice;

  /// @param remedy what avoids the limit without a change of it
  Limit(Name name, String remedy) {
    key = name.text();
    title = name.kind() + key;
    advice = name.change() == null ? remedy : name.change() + ", or " + remedy;
  }

  private static Name setting(String key) {
    return new Name("the setting ", key, "change the setting and restart the nodes");
  }

  private static Name topicSetting(String key) {
    return new Name("the topic setting ", key, "change the setting with 'floe topic alter'");
  }

  private static Name quota(String key) {
    return new Name("the quota ", key, "raise the quota with 'floe quota set'");
  }

  private static Name fixed(String subject) {
    return new Name("the limit on ", subject, null);
  }

  /// The setting, or what a fixed limit applies to.
  public String key() {
    return key;
  }

  /// The subject of a sentence, such as `the setting floe.transactions.max-open`.
  public String title() {
    return title;
  }

  String advice() {
    return advice;
  }

  /// The candidate whose [#key] stands in parentheses in a message, or null. A core cannot report a
  /// refusal itself, so it names the limit in this way. The message must hold no client's text.
  public static @Nullable Limit namedIn(String message, List<Limit> candidates) {
    for (Limit limit : candidates) {
      if (message.contains(limit.mention())) {
        return limit;
      }
    }
    return null;
  }

  /// What a message appends to name this limit.
  public String mention() {
    return " (" + key() + ")";
  }
}
