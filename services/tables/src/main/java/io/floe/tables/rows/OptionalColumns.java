package io.floe.tables.rows;

import java.util.List;
import java.util.Set;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;

/// Undoes another engine's `NOT NULL`, which error rows and tombstones cannot satisfy.
final class OptionalColumns {
  private static final Set<String> ALWAYS_SET =
      Set.of(Columns.PARTITION, Columns.OFFSET, Columns.HEADERS);

  private OptionalColumns() {}

  /// The same instance if nothing has to change. Otherwise it has no identifier fields, because
  /// those must be required.
  static Schema of(Schema schema) {
    List<NestedField> columns =
        schema.columns().stream()
            .map(column -> ALWAYS_SET.contains(column.name()) ? column : relax(column))
            .toList();
    return columns.equals(schema.columns()) ? schema : new Schema(columns);
  }

  private static NestedField relax(NestedField field) {
    return NestedField.from(field).asOptional().ofType(relax(field.type())).build();
  }

  private static Type relax(Type type) {
    return switch (type) {
      case Types.StructType struct ->
          Types.StructType.of(struct.fields().stream().map(OptionalColumns::relax).toList());
      case Types.ListType list ->
          Types.ListType.ofOptional(list.elementId(), relax(list.elementType()));
      case Types.MapType map ->
          Types.MapType.ofOptional(
              map.keyId(), map.valueId(), map.keyType(), relax(map.valueType()));
      default -> type;
    };
  }
}
