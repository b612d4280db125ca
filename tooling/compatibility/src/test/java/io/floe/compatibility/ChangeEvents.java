package io.floe.compatibility;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/// Sends Debezium's events for a source table with the key `id` and the column `quantity`, in the
/// envelopes of Connect's default JSON converter.
///
/// @param columns those after `id`, as fields of a Connect schema
record ChangeEvents(KafkaProducer<byte[], byte[]> producer, String topic, String columns) {
  static final int PARTITIONS = 2;

  private static final String ID = "{'type':'int32','optional':false,'field':'id'}";
  private static final String ROW =
      "{'type':'struct','fields':[%s,%s],"
          + "'optional':true,'name':'shop.items.Value','field':'%s'}";
  private static final String KEY_SCHEMA =
      "{'type':'struct','fields':[%s],'optional':false,'name':'shop.items.Key'}".formatted(ID);

  ChangeEvents(KafkaProducer<byte[], byte[]> producer, String topic) {
    this(producer, topic, "{'type':'int32','optional':true,'field':'quantity'}");
  }

  /// The source table after `quantity` has become text, and perhaps with a column with a default.
  ChangeEvents altered(boolean hasNote) {
    return new ChangeEvents(
        producer,
        topic,
        "{'type':'string','optional':true,'field':'quantity'}"
            + (hasNote ? ",{'type':'string','optional':true,'default':'x','field':'note'}" : ""));
  }

  /// Sends an insert (`c`) or an update (`u`), and returns the line of its row in a [TableFixture].
  String write(String operation, int id, int quantity) throws Exception {
    String value = columns.startsWith("{'type':'string'") ? "'" + quantity + "'" : "" + quantity;
    String after = "{'id':%d,'quantity':%s}".formatted(id, value);
    return Fixture.line("row", topic, send(id, event("null", after, operation)), key(id), quantity);
  }

  /// Sends a delete event and its tombstone.
  void delete(int id) throws Exception {
    send(id, event("{'id':%d,'quantity':null}".formatted(id), "null", "d"));
    send(id, null);
  }

  void truncate() throws Exception {
    Await.result(producer.send(new ProducerRecord<>(topic, 0, null, event("null", "null", "t"))));
  }

  boolean isRowOf(String line, int id) {
    return line.startsWith("row " + topic + " ") && line.contains(key(id));
  }

  private long send(int id, byte @Nullable [] value) throws Exception {
    var record = new ProducerRecord<>(topic, id % PARTITIONS, Fixture.utf8(key(id)), value);
    return Await.result(producer.send(record)).offset();
  }

  private static String key(int id) {
    return envelope(KEY_SCHEMA, "{'id':%d}".formatted(id));
  }

  private byte[] event(String before, String after, String operation) {
    String payload = "{'before':%s,'after':%s,'op':'%s'}".formatted(before, after, operation);
    String schema =
        ("{'type':'struct','fields':[%s,%s,{'type':'string','optional':false,'field':'op'}],"
                + "'optional':false,'name':'shop.items.Envelope'}")
            .formatted(ROW.formatted(ID, columns, "before"), ROW.formatted(ID, columns, "after"));
    return Fixture.utf8(envelope(schema, payload));
  }

  private static String envelope(String schema, String payload) {
    return "{'schema':%s,'payload':%s}".formatted(schema, payload).replace('\'', '"');
  }
}
