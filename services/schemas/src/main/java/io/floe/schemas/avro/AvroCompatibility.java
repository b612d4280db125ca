package io.floe.schemas.avro;

import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.Messages;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.Incompatibility;

/// Puts the findings of Avro's own check into words that name the field.
final class AvroCompatibility {
  private static final int PROBLEMS_MAX = 20;

  /// The branches that have been looked into. A recursive record would be, for ever.
  private final Set<String> explained = new HashSet<>();

  private AvroCompatibility() {}

  static List<String> problems(Schema reader, Schema writer) {
    return new AvroCompatibility().describe(reader, writer).limit(PROBLEMS_MAX).distinct().toList();
  }

  private Stream<String> describe(Schema reader, Schema writer) {
    return incompatibilities(reader, writer).stream()
        .map(each -> place(reader, each.getLocation()) + ": " + rule(each));
  }

  private static List<Incompatibility> incompatibilities(Schema reader, Schema writer) {
    return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
        .getResult()
        .getIncompatibilities();
  }

  private String rule(Incompatibility problem) {
    Schema reader = problem.getReaderFragment();
    Schema writer = problem.getWriterFragment();
    return switch (problem.getType()) {
      case READER_FIELD_MISSING_DEFAULT_VALUE ->
          "the writer lacks it, and the reader has no default for it";
      case NAME_MISMATCH ->
          "the reader's type %s has no alias for the writer's %s"
              .formatted(reader.getFullName(), writer.getFullName());
      case FIXED_SIZE_MISMATCH ->
          "the reader has %d bytes and the writer %d"
              .formatted(reader.getFixedSize(), writer.getFixedSize());
      case MISSING_ENUM_SYMBOLS ->
          "the reader's enum has no default, and lacks the symbols "
              + Messages.brief(problem.getMessage());
      case TYPE_MISMATCH ->
          "the writer's %s cannot be read as %s"
              .formatted(writer.getFullName(), reader.getFullName());
      case MISSING_UNION_BRANCH -> missingBranch(reader, writer);
    };
  }

  /// Avro does not say why the branch of the same name fails, which is usually a record's field.
  private String missingBranch(Schema union, Schema writer) {
    Schema unread =
        (writer.isUnion() ? writer.getTypes() : List.of(writer))
            .stream()
                .filter(each -> !incompatibilities(union, each).isEmpty())
                .findFirst()
                .orElse(writer);
    Integer index = union.getIndexNamed(unread.getFullName());
    return Stream.ofNullable(index)
        .map(union.getTypes()::get)
        .filter(
            branch ->
                explained.size() < FormatLimits.DEPTH_MAX && explained.add(branch.getFullName()))
        .flatMap(branch -> describe(branch, unread))
        .findFirst()
        .orElse("no branch of the reader's union reads the writer's " + unread.getFullName());
  }

  /// @param location a JSON pointer into the reader, with the indexes of the writer's unions
  private static String place(Schema reader, String location) {
    List<String> names = new ArrayList<>();
    Schema at = reader;
    String previous = "";
    for (String step : location.split("/", -1)) {
      if (previous.equals("fields")
          && at.getType() == Schema.Type.RECORD
          && Integer.parseInt(step) < at.getFields().size()) {
        Schema.Field field = at.getFields().get(Integer.parseInt(step));
        names.add(names.isEmpty() ? at.getName() + "." + field.name() : field.name());
        at = field.schema();
      } else if (step.equals("items") && at.getType() == Schema.Type.ARRAY) {
        at = at.getElementType();
      } else if (step.equals("values") && at.getType() == Schema.Type.MAP) {
        at = at.getValueType();
      }
      previous = step;
    }
    return names.isEmpty() ? "type " + reader.getName() : "field " + String.join(".", names);
  }
}
