package io.floe.tables.rows;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;

/// Converts a value that was made for a column before [Evolution] widened it or added fields to it.
final class Widening {
  private Widening() {}

  static @Nullable Object to(Type type, @Nullable Object value) {
    return switch (value) {
      case Integer number when type.typeId() == Type.TypeID.LONG -> number.longValue();
      case Float number when type.typeId() == Type.TypeID.DOUBLE -> number.doubleValue();
      case List<?> list ->
          list.stream().map(each -> to(type.asListType().elementType(), each)).toList();
      case Map<?, ?> map -> {
        Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
        map.forEach((key, each) -> entries.put(key, to(type.asMapType().valueType(), each)));
        yield entries;
      }
      case StructLike struct -> {
        StructLike copy = GenericRecord.create(type.asStructType());
        for (int i = 0; i < struct.size(); i++) {
          copy.set(i, to(type.asStructType().fields().get(i).type(), struct.get(i, Object.class)));
        }
        yield copy;
      }
      case null, default -> value;
    };
  }
}
