package io.floe.multijvm;

import static java.util.stream.Collectors.joining;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The parts of a [ShareScript]'s responses that Floe and Kafka must agree on, as text without
/// spaces.
final class ShareOutcomes {
  private static final Pattern ERROR = Pattern.compile("(acknowledgeE|e)rrorCode=(-?\\d+)");
  private static final Pattern FIELD =
      Pattern.compile(
          "\\b(startOffset|lag|groupState|assignorName|subscribedTopicNames|topicName"
              + "|heartbeatIntervalMs|acquisitionLockTimeoutMs)=[^,)]+");

  private ShareOutcomes() {}

  static List<Errors> errors(ApiMessage response) {
    return ERROR
        .matcher(response.toString())
        .results()
        .map(ShareOutcomes::error)
        .filter(error -> error != Errors.NONE)
        .toList();
  }

  private static Errors error(MatchResult code) {
    return Errors.forCode(Short.parseShort(code.group(2)));
  }

  /// Such a response leaves the session's epoch as it was.
  static boolean isRefusedAsAWhole(ApiMessage response) {
    return (response instanceof ShareFetchResponseData fetched && fetched.errorCode() != 0)
        || (response instanceof ShareAcknowledgeResponseData acked && acked.errorCode() != 0);
  }

  static String of(ApiMessage response) {
    List<String> parts = new ArrayList<>();
    String scope = isRefusedAsAWhole(response) ? "request:" : "";
    ERROR
        .matcher(response.toString())
        .results()
        .filter(code -> error(code) != Errors.NONE)
        .forEach(code -> parts.add((code.group(1).equals("e") ? scope : "ack:") + error(code)));
    if (parts.isEmpty()) {
      FIELD.matcher(response.toString()).results().forEach(field -> parts.add(field.group()));
    }
    if (response instanceof ShareFetchResponseData fetched) {
      List<Long> delivered = deliveredOffsets(fetched);
      // Offset by offset, since ranges may be split anywhere. A lack of the record is marked.
      acquired(fetched)
          .forEach(
              range ->
                  LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                      .mapToObj(
                          offset ->
                              offset
                                  + "#"
                                  + range.deliveryCount()
                                  + (delivered.contains(offset) ? "" : "?"))
                      .forEach(parts::add));
    }
    return String.join(",", parts).replace("acquisitionLockTimeoutMs", "lock");
  }

  static String lag(ApiMessage response) {
    return of(response).replaceAll(".*,lag=", "lag=");
  }

  static String listed(ApiMessage response, String group) {
    return ((ListGroupsResponseData) response)
        .groups().stream()
            .filter(listed -> listed.groupId().equals(group))
            .map(
                listed ->
                    listed.groupType() + "," + listed.protocolType() + "," + listed.groupState())
            .collect(joining());
  }

  static String of(Config configs) {
    return configs.entries().stream()
        .filter(entry -> !entry.name().matches("(floe|consumer|streams)\\..*"))
        .map(
            entry -> entry.name() + "=" + entry.value() + ":" + entry.type() + ":" + entry.source())
        .sorted()
        .collect(joining(","));
  }

  static String of(Record letter) {
    return Stream.of(letter.headers())
        .map(header -> header.key() + "=" + text(ByteBuffer.wrap(header.value())))
        .collect(joining(",", "{" + text(letter.key()) + "," + text(letter.value()) + ",", "}"))
        .replace("__dlq.errors", "")
        .replace(' ', '_');
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? "null" : Utils.utf8(bytes);
  }

  static Stream<AcquiredRecords> acquired(ShareFetchResponseData response) {
    return partitions(response).flatMap(partition -> partition.acquiredRecords().stream());
  }

  /// The acquired offsets for which the response has a record that is no marker.
  static List<Long> deliveredOffsets(ShareFetchResponseData response) {
    List<Long> offsets = new ArrayList<>();
    for (PartitionData partition : partitions(response).toList()) {
      if (partition.records() instanceof MemoryRecords records) {
        for (RecordBatch batch : records.batches()) {
          if (!batch.isControlBatch()) {
            batch.forEach(record -> offsets.add(record.offset()));
          }
        }
      }
    }
    offsets.removeIf(
        offset ->
            acquired(response)
                .noneMatch(range -> range.firstOffset() <= offset && offset <= range.lastOffset()));
    return offsets;
  }

  private static Stream<PartitionData> partitions(ShareFetchResponseData response) {
    return response.responses().stream().flatMap(topic -> topic.partitions().stream());
  }
}
