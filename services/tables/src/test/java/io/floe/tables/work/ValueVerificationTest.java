package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.RecordHeader;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.schemas.SchemaDefinition;
import io.floe.tables.files.LiveFile;
import io.floe.tables.files.ParquetFiles;
import io.floe.tables.rows.Columns;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Single quotes stand for double ones.
final class ValueVerificationTest {
  private static final String A = "{'field':'a','type':'int32'}";
  private static final String UNCHANGED = "__debezium_unavailable_value";
  private static final String NESTED =
      """
      {'field':'a','type':'int32'},{'field':'f','type':'float'},
      {'field':'s','type':'struct','fields':[{'field':'x','type':'string'}]},
      {'field':'l','type':'array','items':{'type':'int32'}},
      {'field':'m','type':'map','keys':{'type':'string'},'values':{'type':'int32'}}""";

  @TempDir Path directory;
  private final SchemaState.Draft registry = new SchemaState.Draft();
  private MemoryTopic topic;
  private int lastId;

  private void create(String mode) {
    topic = new MemoryTopic(directory, 2, "floe.table=" + mode);
  }

  private void send(String key, String value) {
    List<RecordHeader> headers = List.of(new RecordHeader("h", null));
    ByteBuffer bytes = MemoryTopic.bytes(value.replace('\'', '"'));
    topic.log(1).add(topic.batch(1).append(1, MemoryTopic.bytes(key), bytes, headers).build());
    topic.drain();
  }

  private void send(String key, String fields, String payload) {
    send(key, "{'schema':{'type':'struct','fields':[%s]},'payload':%s}".formatted(fields, payload));
  }

  private void register(String properties) {
    String text = "{'type':'object','properties':{%s}}".formatted(properties).replace('\'', '"');
    var definition = new SchemaDefinition(SchemaFormat.JSON, text, List.of());
    StoredSchema schema = topic.context.schemas().parse(topic.state.schemas(), definition).stored();
    lastId++;
    registry.putId(lastId, schema.fingerprint());
    registry.putSchema(lastId, schema);
    registry.putVersion("t-value", lastId, new Subject.Version(lastId, lastId, false));
    topic.edit(draft -> draft.schemas = registry.done());
  }

  /// Rewrites the table with a change to one row.
  private void change(long offset, Consumer<Record> change) {
    TableVersion table = topic.load();
    OverwriteFiles overwrite = table.updates().newOverwrite();
    var writer = table.parquet.create(table.base.schema(), 0, 0);
    for (LiveFile file : table.files()) {
      overwrite.deleteFile(file.data());
      table.parquet.scanLive(
          file,
          table.base.schema(),
          row -> {
            if (((Record) row).getField(Columns.OFFSET).equals(offset)) {
              change.accept((Record) row);
            }
            writer.write(row);
          });
    }
    table.commit(overwrite.addFile(ParquetFiles.finish(writer)), table.checkpoint);
  }

  private void alter(Consumer<UpdateSchema> change) {
    TableVersion table = topic.load();
    UpdateSchema update = table.updates().updateSchema();
    change.accept(update);
    update.commit();
    table.commit(table.updates().newAppend(), table.checkpoint);
  }

  private static Record nested(Record row, String name) {
    return (Record) row.getField(name);
  }

  private static String differs(long offset, String column) {
    return "offset %d of partition 1: column %s differs from the record".formatted(offset, column);
  }

  @Test
  void nanosecondsAreNoFaultWhetherOrNotARowHasThem() {
    create("append");
    send(
        "k",
        "{'field':'at','type':'int64','name':'io.debezium.time.NanoTimestamp'}",
        "{'at':1001}");
    assertThat(topic.rows(Columns.JSON)).singleElement().asString().contains(".000001001");
    assertThat(topic.worker.committed().contents().inexactRows()).isZero();

    // As release 0.4.0 wrote the row.
    change(0, row -> row.setField(Columns.JSON, null));

    assertThat(topic.verify()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void findsEachChangedValue(String mode) {
    create(mode);
    for (int i = 0; i < 8; i++) {
      send("k" + i, NESTED, "{'a':1,'s':{'x':'y'},'l':[1,2],'m':{'p':1}}");
    }
    send("json", "{'n':1}");
    send("bad", "not JSON");
    send("empty", NESTED, "{}");
    topic.limit(1 << 20, 4, 1 << 20, 10);
    assertThat(topic.verify()).isEmpty();

    change(0, row -> row.setField("a", 2));
    change(1, row -> nested(row, "s").setField("x", "z"));
    change(2, row -> row.setField("l", List.of(2, 1)));
    change(3, row -> row.setField("m", Map.of("p", 2)));
    change(4, row -> row.setField("a", null));
    change(5, row -> row.setField(Columns.HEADERS, List.of()));
    change(6, row -> row.setField(Columns.ERROR, "invented"));
    change(8, row -> row.setField(Columns.JSON, "{\"n\":2}"));
    change(9, row -> row.setField(Columns.VALUE, MemoryTopic.bytes("other")));
    change(10, row -> row.setField("a", 1));

    assertThat(topic.verify())
        .containsExactlyInAnyOrder(
            differs(0, "a"),
            differs(1, "s.x"),
            differs(2, "l"),
            differs(3, "m"),
            differs(4, "a"),
            differs(5, "_headers"),
            differs(6, "_error"),
            differs(8, "_json"),
            differs(9, "_value"),
            differs(10, "a"));
  }

  @Test
  void evolutionNanAndTheOrderOfAMapAreNoDifference() {
    create("append");
    String decimal =
        ",{'field':'d','type':'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2','connect.decimal.precision':'%d'}}";
    send("a", NESTED + decimal.formatted(5), "{'a':1,'f':0.1,'s':{'x':'y'},'l':[1],'d':1.50}");
    send("b", NESTED, "{'f':'NaN','m':{'p':1,'q':2}}");
    String wider =
        NESTED
            .replace("int32", "int64")
            .replace("float", "double")
            .replace("{'field':'x'", "{'field':'w','type':'int32'},{'field':'x'");
    send("c", wider + decimal.formatted(20), "{'a':5000000000,'f':0.1,'s':{'w':1},'d':2.25}");
    assertThat(topic.verify()).isEmpty();

    Map<String, Long> reversed = new LinkedHashMap<>();
    reversed.put("q", 2L);
    reversed.put("p", 1L);
    change(1, row -> row.setField("m", reversed));
    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void theColumnsOfAnotherEngineAreNoDifference() {
    create("append");
    send("a", NESTED, "{'a':1,'f':1,'s':{'x':'y'}}");
    alter(
        schema ->
            schema
                .addColumn("note", Types.StringType.get())
                .addColumn("s", "note", Types.StringType.get())
                .renameColumn("a", "b")
                .deleteColumn("f"));
    change(0, row -> row.setField("note", "theirs"));
    change(0, row -> nested(row, "s").setField("note", "theirs"));
    assertThat(topic.verify()).isEmpty();

    send("b", NESTED, "{'a':2,'f':2}");
    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void jsonMayHaveAnyVersionOfItsSchemaOrNone() {
    create("append");
    send("none", "{'a':1,'b':'x'}");
    register("'a':{'type':'integer'}");
    send("first", "{'a':1,'b':'x'}");
    register("'a':{'type':'string'},'b':{'type':'string'}");
    send("second", "{'a':1,'b':'x'}");
    register("'c':{'type':'integer'}");
    assertThat(topic.verify()).isEmpty();

    change(1, row -> row.setField("a", 2L));
    assertThat(topic.verify()).containsExactly(differs(1, "a"));
  }

  @Test
  void anErrorRowWithTheBytesOfItsRecordIsNoDifference() {
    create("debezium");
    send("a", "\0\0\0\0\1{'op':'c','after':{'a':1}}");
    send("b", "\0\0\0\0\1{'op':'d'}");
    register("'op':{'type':'string'}");
    assertThat(topic.rows(Columns.ERROR)).hasSize(2).allMatch(error -> error.contains("no schema"));

    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void aRowWhoseSchemaIsGoneIsNeitherRightNorWrong() {
    create("append");
    register("'a':{'type':'integer'}");
    send("a", "\0\0\0\0\1{'a':1}");
    topic.edit(draft -> draft.schemas = SchemaState.EMPTY);

    Verification.Result result = topic.verification();
    assertThat(result.problems()).isEmpty();
    assertThat(result.warnings())
        .singleElement()
        .asString()
        .contains("not compared by value: 1, such as offset 0 of partition 1");
  }

  @Test
  void comparesTheOtherColumnsOfARowWithUnchangedValues() {
    create("debezium");
    String fields =
        "{'field':'op','type':'string'},{'field':'after','type':'struct','fields':[%s,{'field':'b','type':'string'}]}"
            .formatted(A);
    String update = "{'op':'u','after':{'a':2,'b':'" + UNCHANGED + "'}}";
    send("k", fields, "{'op':'c','after':{'a':1,'b':'long'}}");
    send("k", fields, update);
    send("j", "{'op':'c','after':{'a':1,'b':'long'}}");
    send("j", update);
    send("unknown", fields, update);
    assertThat(topic.verify()).isEmpty();

    change(1, row -> row.setField("a", 3));
    change(3, row -> row.setField(Columns.JSON, "{\"a\":3,\"b\":\"long\"}"));
    change(4, row -> row.setField("b", UNCHANGED));
    assertThat(topic.verify())
        .containsExactly(
            differs(1, "a"),
            differs(3, "_json"),
            "offset 4 of partition 1: b has Debezium's placeholder instead of its value");
  }
}
