package io.floe.tables.rows;

import io.floe.schemas.format.Shape;
import io.floe.tables.rows.ColumnHistory.FieldNumber;
import io.floe.tables.rows.ColumnHistory.FormerName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// Follows a field that a registered schema has renamed, by its Protobuf number or its Avro
/// aliases. The column has the name from the schema with the greatest id.
///
/// A column of the field's own name comes first. Connect and ksqlDB number their Protobuf fields by
/// position, so removing one gives its number to the next.
final class DeclaredRenames implements FieldMatcher {
  private final ColumnHistory.Draft history;
  private final int schemaId;
  private final boolean mayRename;
  private final BiPredicate<Shape, Type> fits;

  /// For this struct and owner: the latest column of each number, and the names that are known.
  private final Map<Integer, FieldNumber> numbers = new HashMap<>();

  private final Set<String> knownNames = new HashSet<>();

  /// The stems that also belong to a field of another message, whose name must stay.
  private final Set<String> shared = new HashSet<>();

  DeclaredRenames(
      ColumnHistory.Draft history, int schemaId, boolean mayRename, BiPredicate<Shape, Type> fits) {
    this.history = history;
    this.schemaId = schemaId;
    this.mayRename = mayRename;
    this.fits = fits;
  }

  @Override
  public void match(List<Shape.Field> fields, StructColumns columns) {
    String owner = fields.isEmpty() ? "" : fields.getFirst().declaration().owner();
    if (owner.isEmpty() || columns.list.isEmpty()) {
      return;
    }
    recall(owner, columns);
    columns.directToFormerNames(fields, owner, Moment.ofSchema(schemaId), history.formerNames);
    Set<String> claimed = new HashSet<>();
    fields.forEach(field -> claimed.add(columns.stem(field.name())));
    for (Shape.Field field : fields) {
      if (columns.first(columns.stem(field.name())) == null) {
        followNumber(field, columns, claimed);
      }
      if (columns.first(columns.stem(field.name())) == null && mayRename) {
        followAliases(field, columns, claimed);
      }
    }
  }

  private void recall(String owner, StructColumns columns) {
    for (FieldNumber each : history.numbers) {
      String stem = columns.stemOf(each.column());
      if (stem != null && each.owner().equals(owner)) {
        numbers.put(each.number(), each);
      } else if (stem != null) {
        shared.add(stem);
      }
    }
    history.formerNames.stream()
        .filter(each -> each.owner().equals(owner) && columns.stemOf(each.column()) != null)
        .forEach(each -> knownNames.add(each.name()));
  }

  private void followNumber(Shape.Field field, StructColumns columns, Set<String> claimed) {
    FieldNumber known = numbers.get(field.declaration().number());
    String stem = known == null ? null : columns.stemOf(known.column());
    if (known == null || stem == null || !hasType(field, stem, columns) || !claimed.add(stem)) {
      return;
    }
    if (mayRename && schemaId > known.schemaId() && !shared.contains(stem)) {
      rename(stem, stem, known.column(), field, columns, claimed);
    } else {
      columns.direct(field.name(), known.column());
    }
  }

  /// A number that returns with another name and another type is another field.
  private boolean hasType(Shape.Field field, String stem, StructColumns columns) {
    for (int position : columns.names().positions(stem)) {
      if (fits.test(field.shape(), columns.list.get(position).type())) {
        return true;
      }
    }
    return false;
  }

  private void followAliases(Shape.Field field, StructColumns columns, Set<String> claimed) {
    field.declaration().aliases().stream()
        .filter(alias -> !claimed.contains(columns.stem(alias)))
        .filter(alias -> columns.first(columns.stem(alias)) != null)
        .max(Comparator.comparingInt(alias -> id(columns.first(columns.stem(alias)))))
        .ifPresent(
            alias -> {
              String stem = columns.stem(alias);
              rename(stem, alias, id(columns.first(stem)), field, columns, claimed);
            });
  }

  private static int id(@Nullable NestedField column) {
    return column == null ? -1 : column.fieldId();
  }

  private void rename(
      String stem,
      String oldName,
      int column,
      Shape.Field field,
      StructColumns columns,
      Set<String> claimed) {
    columns.rename(stem, field.name());
    claimed.add(columns.stem(field.name()));
    knownNames.add(oldName);
    history.renamed(formerName(field, column, oldName));
  }

  private FormerName formerName(Shape.Field field, int column, String name) {
    return new FormerName(column, field.declaration().owner(), name, Moment.ofSchema(schemaId));
  }

  @Override
  public void mapped(Shape.Field field, int column) {
    Shape.Declaration declared = field.declaration();
    // A record with the old name may still follow.
    declared.aliases().stream()
        .filter(knownNames::add)
        .forEach(alias -> history.add(formerName(field, column, alias)));
    FieldNumber known = numbers.get(declared.number());
    if (declared.number() > 0 && (known == null || known.schemaId() < schemaId)) {
      history.numbers.remove(known);
      history.add(new FieldNumber(column, declared.owner(), declared.number(), schemaId));
    }
  }
}
