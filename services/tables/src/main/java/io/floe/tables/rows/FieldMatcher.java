package io.floe.tables.rows;

import io.floe.schemas.format.Shape;
import java.util.List;

/// Finds the columns of one struct's fields where their names are not enough.
interface FieldMatcher {
  /// Renames columns, and directs fields to columns of other names.
  void match(List<Shape.Field> fields, StructColumns columns);

  /// Is told the column of each field that has one, in order.
  void mapped(Shape.Field field, int column);
}
