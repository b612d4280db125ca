package io.floe.schemas.avro;

import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Progress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Whether one Avro schema reads every value of another.
///
/// It judges each pair of types once, and explains it once. Avro's own check lists a fault for
/// every path that leads to it, cannot be stopped, and throws if an alias is ambiguous.
///
/// Source: "Schema Resolution" in Avro's specification.
final class AvroCompatibility {
  private static final int PROBLEMS_MAX = 20;
  private static final Map<Schema.Type, Set<Schema.Type>> PROMOTED_FROM =
      Map.of(
          Schema.Type.LONG, Set.of(Schema.Type.INT),
          Schema.Type.FLOAT, Set.of(Schema.Type.INT, Schema.Type.LONG),
          Schema.Type.DOUBLE, Set.of(Schema.Type.INT, Schema.Type.LONG, Schema.Type.FLOAT),
          Schema.Type.STRING, Set.of(Schema.Type.BYTES),
          Schema.Type.BYTES, Set.of(Schema.Type.STRING));

  /// Compared by identity, because a schema's own `equals` walks all of it.
  private record Pair(Schema reader, Schema writer) {
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(@Nullable Object other) {
      return other instanceof Pair pair && reader == pair.reader && writer == pair.writer;
    }

    @Override
    public int hashCode() {
      return 31 * System.identityHashCode(reader) + System.identityHashCode(writer);
    }
  }

  /// Receives what a pair of types depends on. `field` is empty unless they are records.
  private interface Findings {
    void fault(String field, String type, Supplier<String> rule);

    void part(String field, Schema reader, Schema writer);
  }

  private final Progress progress;
  private final Map<Pair, Boolean> verdicts = new HashMap<>();
  private final Set<Pair> explained = new HashSet<>();
  private final List<Incompatibility> problems = new ArrayList<>();

  private AvroCompatibility(Progress progress) {
    this.progress = progress;
  }

  static List<Incompatibility> problems(Schema reader, Schema writer, Progress progress) {
    AvroCompatibility check = new AvroCompatibility(progress);
    check.explain(reader, writer, "type " + reader.getName());
    return check.problems;
  }

  /// A pair that is being judged is assumed to fit, which ends the recursion of recursive types.
  private boolean reads(Schema reader, Schema writer) {
    progress.step();
    if (!reader.isUnion() && !writer.isUnion() && !mayRead(reader, writer)) {
      return false;
    }
    Pair pair = new Pair(reader, writer);
    Boolean known = verdicts.putIfAbsent(pair, true);
    if (known != null) {
      return known;
    }
    Verdict verdict = new Verdict();
    compare(reader, writer, verdict);
    verdicts.put(pair, verdict.fits);
    return verdict.fits;
  }

  private final class Verdict implements Findings {
    boolean fits = true;

    @Override
    public void fault(String field, String type, Supplier<String> rule) {
      fits = false;
    }

    @Override
    public void part(String field, Schema reader, Schema writer) {
      fits = fits && reads(reader, writer);
    }
  }

  private void explain(Schema reader, Schema writer, String place) {
    if (problems.size() >= PROBLEMS_MAX
        || reads(reader, writer)
        || !explained.add(new Pair(reader, writer))) {
      return;
    }
    compare(
        reader,
        writer,
        new Findings() {
          @Override
          public void fault(String field, String type, Supplier<String> rule) {
            if (problems.size() < PROBLEMS_MAX) {
              problems.add(new Incompatibility(type, within(field) + ": " + rule.get()));
            }
          }

          @Override
          public void part(String field, Schema reading, Schema written) {
            explain(reading, written, within(field));
          }

          private String within(String field) {
            String owner = place.startsWith("type ") ? "field " + reader.getName() : place;
            return field.isEmpty() ? place : Messages.shorten(owner + "." + field);
          }
        });
  }

  private void compare(Schema reader, Schema writer, Findings findings) {
    if (writer.isUnion()) {
      writer.getTypes().forEach(branch -> findings.part("", reader, branch));
    } else if (reader.isUnion()) {
      compareUnion(reader, writer, findings);
    } else if (!mayRead(reader, writer)) {
      boolean isRenamed = reader.getType() == writer.getType();
      String rule =
          isRenamed
              ? "the reader's type %2$s has no alias for the writer's %1$s"
              : "the writer's %s cannot be read as %s";
      findings.fault(
          "",
          isRenamed ? "NAME_MISMATCH" : "TYPE_MISMATCH",
          () -> rule.formatted(writer.getFullName(), reader.getFullName()));
    } else {
      switch (reader.getType()) {
        case ARRAY -> findings.part("", reader.getElementType(), writer.getElementType());
        case MAP -> findings.part("", reader.getValueType(), writer.getValueType());
        case RECORD -> reader.getFields().forEach(field -> compareField(field, writer, findings));
        case ENUM -> compareSymbols(reader, writer, findings);
        case FIXED -> {
          if (reader.getFixedSize() != writer.getFixedSize()) {
            findings.fault(
                "",
                "FIXED_SIZE_MISMATCH",
                () ->
                    "the reader has %d bytes and the writer %d"
                        .formatted(reader.getFixedSize(), writer.getFixedSize()));
          }
        }
        default -> {}
      }
    }
  }

  /// Whether the types and names of two schemas match. Neither is a union.
  private static boolean mayRead(Schema reader, Schema writer) {
    if (reader.getType() != writer.getType()) {
      return PROMOTED_FROM.getOrDefault(reader.getType(), Set.of()).contains(writer.getType());
    }
    return reader.getName().equals(writer.getName())
        || reader.getAliases().contains(writer.getFullName());
  }

  /// If no branch fits, the one of the writer's name tells why.
  private void compareUnion(Schema union, Schema writer, Findings findings) {
    Integer index = union.getIndexNamed(writer.getFullName());
    Schema named = index == null ? null : union.getTypes().get(index);
    if ((named != null && reads(named, writer))
        || union.getTypes().stream().anyMatch(branch -> reads(branch, writer))) {
      return;
    }
    if (named != null) {
      findings.part("", named, writer);
    } else {
      findings.fault(
          "",
          "MISSING_UNION_BRANCH",
          () -> "no branch of the reader's union reads the writer's " + writer.getFullName());
    }
  }

  private void compareField(Schema.Field field, Schema writer, Findings findings) {
    progress.step();
    List<Schema.Field> written =
        Stream.concat(Stream.of(field.name()), field.aliases().stream())
            .distinct()
            .map(writer::getField)
            .filter(Objects::nonNull)
            .toList();
    if (written.size() == 1) {
      findings.part(field.name(), field.schema(), written.getFirst().schema());
    } else if (!written.isEmpty()) {
      findings.fault(
          field.name(),
          "NAME_MISMATCH",
          () ->
              "its name and aliases match several fields of the writer, "
                  + Messages.brief(written.stream().map(Schema.Field::name).toList()));
    } else if (!field.hasDefaultValue()) {
      findings.fault(
          field.name(),
          "READER_FIELD_MISSING_DEFAULT_VALUE",
          () -> "the writer lacks it, and the reader has no default for it");
    }
  }

  private static void compareSymbols(Schema reader, Schema writer, Findings findings) {
    List<String> missing =
        writer.getEnumSymbols().stream().filter(symbol -> !reader.hasEnumSymbol(symbol)).toList();
    if (!missing.isEmpty() && !reader.hasEnumSymbol(reader.getEnumDefault())) {
      findings.fault(
          "",
          "MISSING_ENUM_SYMBOLS",
          () ->
              "the reader's enum has no default, and lacks the symbols " + Messages.brief(missing));
    }
  }
}
