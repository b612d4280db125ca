package io.floe.tables.rows;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.model.table.TableMode;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.RecordEncoder;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaDefinition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SchemaParser;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.data.parquet.InternalWriter;
import org.apache.iceberg.inmemory.InMemoryOutputFile;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.NestedField;

/// A registry, a converter and Parquet files in memory. Single quotes stand for double ones.
final class TestTable implements SchemaSource {
  static final String SUBJECT = "orders-value";

  SchemaState state = SchemaState.EMPTY;
  UnaryOperator<SchemaState> applied = UnaryOperator.identity();
  UnaryOperator<SchemaState> quorum = UnaryOperator.identity();
  RowConverter converter;

  private final TableMode mode;
  private final SchemaCache cache = new SchemaCache();
  private final List<StoredSchema> schemas = new ArrayList<>();
  private final SchemaState.Draft registry = new SchemaState.Draft();
  private final Map<Schema, List<StructLike>> files = new LinkedHashMap<>();

  TestTable(TableMode mode) {
    this.mode = mode;
    nextRound(Columns.INITIAL, Columns.INITIAL.highestFieldId());
  }

  @Override
  public SchemaState current() {
    return applied.apply(state);
  }

  @Override
  public SchemaState latest() {
    return quorum.apply(state);
  }

  void nextRound(Schema schema, int lastColumnId) {
    String history = converter == null ? "" : converter.columns().historyText();
    converter =
        new RowConverter(
            mode,
            List.of(SUBJECT),
            this,
            cache,
            TableColumns.of(
                SchemaParser.fromJson(SchemaParser.toJson(schema)), lastColumnId, history));
  }

  void nextRound() {
    nextRound(converter.schema(), converter.columns().lastColumnId());
  }

  int register(String subject, SchemaFormat format, String text) {
    StoredSchema schema =
        cache.parse(state, new SchemaDefinition(format, quoted(text), List.of())).stored();
    schemas.add(schema);
    int id = schemas.size();
    registry.putId(id, schema.fingerprint());
    registry.putSchema(id, schema);
    registry.putVersion(subject, id, new Subject.Version(id, id, false));
    state = registry.done();
    return id;
  }

  /// @param fields each as `name type`
  static String record(String name, String... fields) {
    return Stream.of(fields)
        .map(each -> each.split(" ", 2))
        .map(
            each ->
                "{'name':'%s','type':%s}"
                    .formatted(each[0], each[1].matches("\\w+") ? "'" + each[1] + "'" : each[1]))
        .collect(
            Collectors.joining(",", "{'type':'record','name':'" + name + "','fields':[", "]}"));
  }

  int avro(String... fields) {
    return register(SUBJECT, SchemaFormat.AVRO, record("R", fields));
  }

  int proto(String declarations) {
    return register(SUBJECT, SchemaFormat.PROTOBUF, "syntax = 'proto3';" + declarations);
  }

  int json(String properties) {
    return register(
        SUBJECT, SchemaFormat.JSON, "{'type':'object','properties':{" + properties + "}}");
  }

  ParsedSchema parsed(int id) {
    return cache.parse(state, state.schema(id));
  }

  byte[] encode(int id, String json) {
    return parsed(id).format() == SchemaFormat.JSON
        ? framed(id, bytes(json))
        : new RecordEncoder(id, parsed(id), null).encode(quoted(json));
  }

  Row add(int id, String json) {
    return add(encode(id, json));
  }

  Row addHex(int id, String hex) {
    return add(framed(id, HexFormat.of().parseHex(hex.replace(" ", ""))));
  }

  Row add(String json) {
    return add(bytes(json));
  }

  Row add(byte[] value) {
    return add(1_000, bytes("k"), value, List.of());
  }

  Row add(long timestamp, byte[] key, byte[] value, List<RecordHeader> headers) {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1_024)
            .begin(42)
            .append(
                timestamp,
                key == null ? null : ByteBuffer.wrap(key),
                value == null ? null : ByteBuffer.wrap(value),
                headers)
            .build();
    RecordCursor record = new BatchReader(1).open(batch, 0);
    assertThat(record.next()).isTrue();
    Schema before = converter.schema();
    Row row = converter.convert(3, record);
    // A round reuses the memory of its batches.
    batch.put(0, new byte[batch.limit()]);
    if (row.kind() == Row.Kind.ERROR) {
      assertThat(converter.schema()).isSameAs(before);
      assertThat(get(row, Columns.VALUE)).isEqualTo(value == null ? null : ByteBuffer.wrap(value));
    }
    if (row.kind() != Row.Kind.DELETE) {
      files.computeIfAbsent(converter.schema(), _ -> new ArrayList<>()).add(row.values());
    }
    return row;
  }

  Object get(Row row, String column) {
    Schema schema = converter.schema();
    return row.values().get(schema.columns().indexOf(schema.findField(column)), Object.class);
  }

  String error(Row row) {
    assertThat(row.kind()).isEqualTo(Row.Kind.ERROR);
    return (String) get(row, Columns.ERROR);
  }

  /// The columns that are not fixed.
  List<String> columns() {
    return converter.schema().columns().stream()
        .filter(each -> Columns.INITIAL.findField(each.fieldId()) == null)
        .map(each -> each.toString().replaceAll("\\b\\d+: (?!optional)|: optional", ""))
        .toList();
  }

  /// The rows without their nulls, and without the fixed columns other than `_json`.
  List<String> rows() {
    return read(
        TypeUtil.selectNot(
            converter.schema(),
            TypeUtil.indexById(Columns.INITIAL.asStruct()).values().stream()
                .filter(each -> !each.name().equals(Columns.JSON))
                .map(NestedField::fieldId)
                .collect(Collectors.toSet())));
  }

  /// Writes a Parquet file for each schema that the table has had, and reads them all.
  List<String> read(Schema projection) {
    List<String> rows = new ArrayList<>();
    files.forEach(
        (schema, values) -> {
          InMemoryOutputFile file = new InMemoryOutputFile();
          try {
            try (FileAppender<StructLike> out =
                Parquet.write(file)
                    .schema(schema)
                    .set("write.parquet.compression-codec", "uncompressed")
                    .createWriterFunc(type -> InternalWriter.createWriter(schema, type))
                    .build()) {
              out.addAll(values);
            }
            try (CloseableIterable<StructLike> in =
                Parquet.read(file.toInputFile())
                    .project(projection)
                    .createReaderFunc(type -> InternalReader.create(projection, type))
                    .build()) {
              in.forEach(row -> rows.add(show(projection.asStruct(), row).replace('"', '\'')));
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return rows;
  }

  static String show(Type type, Object value) {
    return switch (value) {
      case null -> "null";
      case StructLike struct -> {
        List<NestedField> fields = type.asStructType().fields();
        yield IntStream.range(0, fields.size())
            .filter(i -> struct.get(i, Object.class) != null)
            .mapToObj(
                i ->
                    fields.get(i).name()
                        + "="
                        + show(fields.get(i).type(), struct.get(i, Object.class)))
            .collect(Collectors.joining(" ", "(", ")"));
      }
      case List<?> list ->
          list.stream()
              .map(each -> show(type.asListType().elementType(), each))
              .toList()
              .toString();
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(
                  each -> each.getKey() + ":" + show(type.asMapType().valueType(), each.getValue()))
              .toList()
              .toString();
      default -> Transforms.identity().toHumanString(type, value);
    };
  }

  static byte[] framed(int id, byte[] payload) {
    return ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).array();
  }

  static byte[] bytes(String text) {
    return quoted(text).getBytes(StandardCharsets.UTF_8);
  }

  static String quoted(String text) {
    return text.replace('\'', '"');
  }

  static String repeat(int count, IntFunction<String> part, String separator) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }
}
