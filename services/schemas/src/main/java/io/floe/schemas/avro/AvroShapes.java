package io.floe.schemas.avro;

import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.ShapeReader;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.shape.ConnectShapes;
import io.floe.schemas.shape.Conversions;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;

/// Derives the shape of the values that [AvroValues] reads.
final class AvroShapes {
  /// What Confluent's converter writes for a decimal of Connect that declares no precision.
  private static final int UNDECLARED_PRECISION = 64;

  private final IdentityHashMap<Schema, Shape> records = new IdentityHashMap<>();

  private AvroShapes() {}

  static ShapeReader reader(Schema schema) {
    Shape shape = new AvroShapes().of(schema);
    return (payload, budget) -> new Shaped(shape, AvroValues.read(schema, payload, budget));
  }

  private Shape of(Schema schema) {
    return switch (schema.getType()) {
      case NULL -> Scalar.NULL;
      case BOOLEAN -> Scalar.BOOLEAN;
      case INT -> logical(schema, Scalar.INT);
      case LONG -> logical(schema, Scalar.LONG);
      case FLOAT -> Scalar.FLOAT;
      case DOUBLE -> Scalar.DOUBLE;
      case STRING, ENUM -> logical(schema, Scalar.STRING);
      case BYTES, FIXED -> binary(schema);
      case ARRAY -> new Shape.ListOf(of(schema.getElementType()));
      case MAP -> new Shape.MapOf(Scalar.STRING, of(schema.getValueType()));
      case UNION -> union(schema);
      case RECORD -> record(schema);
    };
  }

  private Shape.Field field(Schema record, Schema.Field field) {
    boolean impliesValue =
        !field.schema().isNullable()
            || (field.hasDefaultValue() && !Accessor.defaultValue(field).isNull());
    return new Shape.Field(
        field.name(),
        of(field.schema()),
        new Shape.Declaration(record.getFullName(), 0, List.copyOf(field.aliases()), impliesValue));
  }

  private Shape record(Schema schema) {
    Shape shape = records.get(schema);
    if (shape == null) {
      shape =
          new Shape.Struct(
              () -> schema.getFields().stream().map(field -> field(schema, field)).toList());
      // A logical type inspects the fields, which can refer to this record.
      records.put(schema, shape);
      shape = Conversions.named(schema.getFullName(), shape);
      records.put(schema, shape);
    }
    return shape;
  }

  private Shape union(Schema union) {
    List<Schema> branches =
        union.getTypes().stream().filter(each -> each.getType() != Schema.Type.NULL).toList();
    if (branches.size() <= 1) {
      return branches.isEmpty() ? Scalar.NULL : of(branches.getFirst());
    }
    boolean isAmbiguous =
        branches.stream().map(Schema::getName).distinct().count() < branches.size();
    return new Shape.Struct(
        () ->
            branches.stream()
                .map(
                    each ->
                        new Shape.Field(
                            isAmbiguous ? each.getFullName() : each.getName(), of(each)))
                .toList());
  }

  private static Shape logical(Schema schema, Shape base) {
    String name =
        schema.getLogicalType() == null
            ? schema.getProp("connect.name")
            : schema.getLogicalType().getName();
    return name == null ? base : Conversions.named(name, base);
  }

  private static Shape binary(Schema schema) {
    if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
      Shape declared = decimal(decimal.getPrecision(), decimal.getScale());
      return decimal.getPrecision() == UNDECLARED_PRECISION && lacksConnectPrecision(schema)
          ? new Shape.Retyped(decimal(Conversions.PRECISION_MAX, decimal.getScale()), declared)
          : declared;
    }
    if (schema.getLogicalType() instanceof LogicalTypes.Uuid) {
      return Scalar.BYTES.as(
          Scalar.STRING,
          bytes ->
              new UUID(((ByteBuffer) bytes).getLong(0), ((ByteBuffer) bytes).getLong(Long.BYTES))
                  .toString());
    }
    return Scalar.BYTES;
  }

  private static Shape decimal(int precision, int scale) {
    return Scalar.BYTES.as(
        Conversions.decimal(precision, scale),
        bytes -> Conversions.unscaled((ByteBuffer) bytes, scale));
  }

  private static boolean lacksConnectPrecision(Schema schema) {
    return ConnectShapes.DECIMAL.equals(schema.getProp("connect.name"))
        && !(schema.getObjectProp("connect.parameters") instanceof Map<?, ?> parameters
            && parameters.containsKey(ConnectShapes.PRECISION));
  }
}
