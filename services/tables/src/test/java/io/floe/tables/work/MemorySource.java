package io.floe.tables.work;

import io.floe.model.batch.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the change events of a source table as Debezium does with Connect's `JsonConverter`.
/// Single quotes stand for double ones.
final class MemorySource {
  String connector = "postgresql";
  String table = "orders";
  String key = "id int32";

  /// The time of the next change in the source.
  long sourceMillis = 1_000;

  private final MemoryTopic topic;
  private long millis = 5_000;
  private List<String> columns = List.of();

  MemorySource(MemoryTopic topic) {
    this.topic = topic;
  }

  /// Each is `name type`, where the type is Connect's, `P.S` for a decimal or one of Debezium's
  /// time types. A trailing `!` makes it `NOT NULL`, and `=VALUE` gives it a default.
  void columns(String... declared) {
    columns = List.of(declared);
  }

  /// A row with the first column as its key, in the partition of that key.
  void put(int id, Object... values) {
    putWithKey(
        id % topic.ends(topic.state.topic(MemoryTopic.NAME)).size(), List.of(id), id, values);
  }

  void putWithKey(int partition, List<?> keyValues, int id, Object... values) {
    send(partition, keyValues, "u", row(id, values));
  }

  String row(int id, Object... values) {
    StringBuilder after = new StringBuilder("{'id':" + id);
    for (int i = 0; i < values.length; i++) {
      after.append(",'%s':%s".formatted(columns.get(i).split(" ", -1)[0], literal(values[i])));
    }
    return after + "}";
  }

  void send(int partition, List<?> keyValues, String op, String after, RecordHeader... headers) {
    String fields =
        "{'field':'after','type':'struct','fields':[%s]},{'field':'source','type':'struct','fields':[%s]},%s"
            .formatted(
                fields(Stream.concat(Stream.of("id int32!"), columns.stream())),
                fields(Stream.of("connector string", "table string", "ts_ms int64")),
                fields(Stream.of("op string", "ts_us int64")));
    String event =
        "{'after':%s,'source':{'connector':'%s','table':'%s','ts_ms':%d},'op':'%s','ts_us':%d}"
            .formatted(after, connector, table, sourceMillis++, op, ++millis * 1_000);
    topic
        .log(partition)
        .add(
            topic
                .batch(partition)
                .append(millis, key(keyValues), envelope(fields, event), List.of(headers))
                .build());
  }

  ByteBuffer key(List<?> values) {
    String[] declared = key.split(",", -1);
    StringBuilder payload = new StringBuilder();
    for (int i = 0; i < declared.length; i++) {
      payload.append(i == 0 ? "{'" : ",'").append(declared[i].split(" ", -1)[0]).append("':");
      payload.append(literal(values.get(i)));
    }
    return envelope(fields(Stream.of(declared)), payload + "}");
  }

  private static String literal(Object value) {
    return value instanceof String ? "'" + value + "'" : String.valueOf(value);
  }

  private static String fields(Stream<String> declared) {
    return declared.map(MemorySource::field).collect(Collectors.joining(","));
  }

  private static String field(String declared) {
    String[] parts = declared.replace("!", "").split("[ =]", -1);
    String[] decimal = parts[1].split("\\.", -1);
    String type =
        switch (parts[1]) {
          case "Date" -> "'int32','name':'io.debezium.time.Date'";
          case "Timestamp", "MicroTimestamp", "NanoTimestamp" ->
              "'int64','name':'io.debezium.time." + parts[1] + "'";
          case "ZonedTimestamp" -> "'string','name':'io.debezium.time.ZonedTimestamp'";
          case String other when decimal.length == 1 -> "'" + other + "'";
          default ->
              "'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'connect.decimal.precision':'%s','scale':'%s'}"
                  .formatted(decimal[0], decimal[1]);
        };
    return "{'field':'%s','optional':%s,'type':%s%s}"
        .formatted(
            parts[0],
            !declared.endsWith("!"),
            type,
            parts.length > 2 ? ",'default':" + parts[2] : "");
  }

  private static ByteBuffer envelope(String fields, String payload) {
    return MemoryTopic.bytes(
        "{'schema':{'type':'struct','fields':[%s]},'payload':%s}"
            .formatted(fields, payload)
            .replace('\'', '"'));
  }
}
