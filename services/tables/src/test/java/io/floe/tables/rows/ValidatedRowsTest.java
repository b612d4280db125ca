package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.ValueCheck;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.ValueChecks;
import io.floe.model.table.TableMode;
import io.floe.schemas.RegistryValueChecks;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Whatever full validation accepts becomes a row that is no error row, and can be written. Schemas
/// are random, and their values are extreme, of the wrong type, or damaged.
final class ValidatedRowsTest {
  private static final int SCHEMAS = Boolean.getBoolean("floe.test.full") ? 200 : 8;
  private static final int VALUES = 60;
  private static final int DEPTH = 3;

  private final long seed = Long.getLong("floe.seed", 1);
  private final Random random = new Random(seed);
  private final ValueChecks checks = new RegistryValueChecks();

  /// A type as a schema declares it, and a source of its encoded values.
  private record Type(String text, Supplier<ByteString> values) {}

  /// The messages of the Protobuf schema that is being made.
  private final List<String> messages = new ArrayList<>();

  private int names;

  @Test
  void avro() {
    check(SchemaFormat.AVRO, () -> avroRecord(DEPTH));
  }

  @Test
  void protobuf() {
    String imports =
        Stream.of(
                "protobuf/any",
                "protobuf/struct",
                "protobuf/timestamp",
                "type/date",
                "type/timeofday")
            .map(path -> "import 'google/" + path + ".proto';")
            .collect(Collectors.joining("", "import 'confluent/type/decimal.proto';", ""));
    check(
        SchemaFormat.PROTOBUF,
        () -> {
          messages.clear();
          boolean isProto2 = random.nextBoolean();
          Type root = message(DEPTH, isProto2);
          return new Type(
              "syntax = 'proto%s'; %s %s"
                  .formatted(isProto2 ? 2 : 3, imports, String.join(" ", messages.reversed())),
              () -> varint(0).concat(root.values().get()));
        });
  }

  @Test
  void json() {
    check(SchemaFormat.JSON, () -> jsonObject(DEPTH));
  }

  private void check(SchemaFormat format, Supplier<Type> schemas) {
    int accepted = 0;
    for (int i = 0; i < SCHEMAS; i++) {
      TestTable table = new TestTable(TableMode.APPEND);
      Type type = schemas.get();
      int id = table.register(TestTable.SUBJECT, format, type.text());
      int rows = 0;
      for (int j = 0; j < VALUES; j++) {
        byte[] payload = type.values().get().toByteArray();
        if (payload.length > 0 && random.nextInt(4) == 0) {
          payload[random.nextInt(payload.length)] = (byte) random.nextInt();
        }
        byte[] value = TestTable.framed(id, payload);
        if (isAccepted(table, value)) {
          rows++;
          assertThat(table.get(table.add(value), Columns.ERROR))
              .as("-Dfloe.seed=%s: %s of %s", seed, HexFormat.of().formatHex(payload), type.text())
              .isNull();
        }
      }
      assertThat(table.rows()).hasSize(rows);
      accepted += rows;
    }
    assertThat(accepted).as("accepted values").isGreaterThan(SCHEMAS * VALUES / 10);
  }

  private boolean isAccepted(TestTable table, byte[] value) {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1_024)
            .begin(0)
            .append(0, null, ByteBuffer.wrap(value), List.of())
            .build();
    RecordCursor record = new BatchReader(1).open(batch, 0);
    try (ValueCheck check =
        checks.open(
            new ValueChecks.Request(
                table.state, List.of(TestTable.SUBJECT), true, false, _ -> true))) {
      return record.next() && check.problem(record) == null;
    }
  }

  private Type avroRecord(int depth) {
    List<Type> fields = Stream.generate(() -> avroType(depth - 1)).limit(4).toList();
    return new Type(
        TestTable.record(
            "R" + names++,
            IntStream.range(0, 4)
                .mapToObj(i -> "f" + i + " " + fields.get(i).text())
                .toArray(String[]::new)),
        () -> ByteString.copyFrom(fields.stream().map(each -> each.values().get()).toList()));
  }

  private Type avroType(int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 8)) {
      case 0 ->
          new Type(
              "{'type':'int','logicalType':'%s'}".formatted(pick("date", "time-millis")),
              () -> zigzag(number() >> 32));
      case 1 ->
          new Type(
              "{'type':'long','logicalType':'%s'}"
                  .formatted(
                      pick(
                          "time-micros",
                          "timestamp-millis",
                          "timestamp-micros",
                          "local-timestamp-nanos")),
              () -> zigzag(number()));
      case 2 ->
          new Type(
              "{'type':'bytes','logicalType':'decimal','scale':1,'precision':%s}"
                  .formatted(pick(2, 38, 64)),
              () -> avroBytes(ByteString.copyFromUtf8("x".repeat(pick(1, 2, 17, 600)))));
      case 3 ->
          new Type(
              "{'type':'string','connect.name':'io.debezium.time.%s'}"
                  .formatted(pick("ZonedTimestamp", "IsoDate", "IsoTime")),
              () -> avroBytes(ByteString.copyFromUtf8(text())));
      case 4 -> {
        Type element = avroType(depth - 1);
        yield new Type(
            "{'type':'array','items':" + element.text() + "}",
            () ->
                zigzag(2)
                    .concat(element.values().get())
                    .concat(element.values().get())
                    .concat(zigzag(0)));
      }
      case 5 -> {
        Type value = avroType(depth - 1);
        yield new Type(
            "{'type':'map','values':" + value.text() + "}",
            () -> zigzag(1).concat(zigzag(0)).concat(value.values().get()).concat(zigzag(0)));
      }
      case 6 -> {
        Type branch = avroType(0);
        yield new Type(
            "['null'," + branch.text() + pick("]", ",'boolean']"),
            () -> random.nextInt(4) == 0 ? zigzag(0) : zigzag(1).concat(branch.values().get()));
      }
      default -> avroRecord(depth);
    };
  }

  /// In proto2, field 4 is an extension, and field 5 an undeclared one.
  private Type message(int depth, boolean isProto2) {
    String name = "M" + names++;
    StringBuilder text = new StringBuilder("message " + name + " {");
    List<Supplier<ByteString>> fields = new ArrayList<>();
    for (int number : List.of(1, 2, 3, 4)) {
      Type type = protoType(depth - 1, isProto2);
      boolean isExtension = isProto2 && number == 4;
      String label =
          isExtension
              ? pick("optional", "repeated")
              : pick("optional", "repeated", "map", isProto2 ? "required" : "");
      String declared =
          label.equals("map") ? "map<string, " + type.text() + ">" : label + " " + type.text();
      String field = "%s f%s = %s;".formatted(declared, number, number);
      text.append(isExtension ? "extensions 4 to 5; extend " + name + " {" + field + "}" : field);
      fields.add(
          () -> {
            if (!label.equals("required") && random.nextInt(4) == 0) {
              return ByteString.EMPTY;
            }
            return label.equals("map")
                ? delimited(
                    number, pick(ByteString.EMPTY, delimited(1, protoText()), protoField(2, type)))
                : protoField(number, type);
          });
    }
    if (isProto2) {
      fields.add(() -> pick(ByteString.EMPTY, delimited(5, protoText())));
    }
    messages.add(text + "}");
    return new Type(name, () -> ByteString.copyFrom(fields.stream().map(Supplier::get).toList()));
  }

  private Type protoType(int depth, boolean isProto2) {
    return switch (random.nextInt(depth == 0 ? 7 : 10)) {
      case 0 -> new Type("uint64", () -> varint(number()));
      case 1 -> new Type("string", this::protoText);
      case 2 -> new Type("google.protobuf.Timestamp", () -> numbers(1, 2));
      case 3 -> new Type(pick("google.type.Date", "google.type.TimeOfDay"), () -> numbers(1, 2, 3));
      case 4 ->
          new Type("confluent.type.Decimal", () -> delimited(1, protoText()).concat(numbers(2, 3)));
      case 5 -> new Type("google.protobuf.Value", () -> numbers(pick(1, 4)));
      case 6 ->
          new Type(
              "google.protobuf.Any",
              () ->
                  delimited(
                          1,
                          ByteString.copyFromUtf8(
                              pick("x", "t/google.type.Date", "t/M" + (names - 1))))
                      .concat(delimited(2, pick(protoText(), numbers(1, 2)))));
      default -> message(depth, isProto2);
    };
  }

  private static ByteString protoField(int number, Type type) {
    ByteString value = type.values().get();
    return type.text().equals("uint64")
        ? varint(number << 3).concat(value)
        : delimited(number, value);
  }

  private ByteString numbers(int... fields) {
    return ByteString.copyFrom(
        IntStream.of(fields)
            .mapToObj(field -> varint(field << 3).concat(varint(number())))
            .toList());
  }

  private ByteString protoText() {
    return random.nextInt(10) == 0 ? varint(-1) : ByteString.copyFromUtf8(text());
  }

  private Type jsonObject(int depth) {
    List<Type> fields = Stream.generate(() -> jsonType(depth - 1)).limit(3).toList();
    return json(
        "{"
            + pick("", "'type':'object',")
            + "'properties':{"
            + TestTable.repeat(3, i -> "'f" + i + "':" + fields.get(i).text(), ",")
            + "}}",
        () -> "{" + TestTable.repeat(3, i -> "'f" + i + "':" + value(fields.get(i)), ",") + "}");
  }

  private Type jsonType(int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 6)) {
      case 0 ->
          json(
              "{'type':'integer'"
                  + pick("", ",'connect.type':'int32'", ",'title':'io.debezium.time.Timestamp'")
                  + "}",
              () -> number() + pick("", ".0", "e30"));
      case 1 ->
          json(
              "{'type':'number'"
                  + pick(
                      "",
                      ",'connect.type':'float32'",
                      ",'title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2'}")
                  + "}",
              () -> number() + pick("", ".125", "e400", "e-400"));
      case 2 ->
          json(
              "{'type':'string'"
                  + pick("", ",'format':'date'", ",'format':'date-time'", ",'connect.type':'bytes'")
                  + "}",
              () -> "'" + pick(text(), "\\ud800") + "'");
      case 3 -> {
        Type element = jsonType(depth - 1);
        yield json(
            "{'type':'array','items':" + element.text() + "}",
            () -> "[" + value(element) + "," + value(element) + "]");
      }
      case 4 -> {
        Type value = jsonType(depth - 1);
        yield json(
            "{'type':'object','additionalProperties':" + value.text() + "}",
            () -> "{'" + pick("k", "\\udc00") + "':" + value(value) + "}");
      }
      default -> jsonObject(depth);
    };
  }

  private Type json(String schema, Supplier<String> values) {
    return new Type(
        schema,
        () ->
            ByteString.copyFrom(
                TestTable.bytes(random.nextInt(20) == 0 ? pick("null", "[]", "1") : values.get())));
  }

  private static String value(Type json) {
    return json.values().get().toStringUtf8();
  }

  private long number() {
    return pick(
        0L, 1L, 12L, Long.MAX_VALUE, Long.MIN_VALUE, random.nextLong() >> random.nextInt(64));
  }

  private String text() {
    return pick("", "é", "infinity", "2024-02-29", "24:00:00", "2016-12-31T23:59:60+0100");
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static ByteString delimited(int number, ByteString bytes) {
    return varint((number << 3) | 2).concat(varint(bytes.size())).concat(bytes);
  }

  private static ByteString avroBytes(ByteString bytes) {
    return zigzag(bytes.size()).concat(bytes);
  }

  private static ByteString zigzag(long number) {
    return varint((number << 1) ^ (number >> 63));
  }

  private static ByteString varint(long number) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.write((int) rest | 0x80);
    }
    out.write((int) rest);
    return ByteString.copyFrom(out.toByteArray());
  }
}
