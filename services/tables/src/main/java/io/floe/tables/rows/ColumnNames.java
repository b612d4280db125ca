package io.floe.tables.rows;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.apache.iceberg.avro.AvroSchemaUtil;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;

/// Says which columns of one struct belong to a field, and names new ones.
///
/// A column's name is `STEM` or `STEM__TYPE`. The stem is the field's name, or `NAME__HASH` if that
/// cannot be used. A name that looks generated cannot be used, so every column has one possible
/// field. Existing tables depend on these rules.
final class ColumnNames {
  private static final int CHARS_MAX = 255;
  private static final int HASH_CHARS = 6;
  private static final Pattern TYPE_SUFFIX =
      Pattern.compile(
          "__(boolean|int|long|float|double|decimal|string|binary|date|timestamp|timestamptz|struct|list|map)\\d*\\z");
  private static final Pattern HASH_SUFFIX = Pattern.compile("__[0-9a-f]{6}\\z");

  /// Iceberg separates the names of nested fields by dots, and Spark quotes with backticks.
  private static final Pattern UNSAFE =
      Pattern.compile("[.`\\p{Cc}\\p{Cs}\\u2028-\\u202e\\u2066-\\u2069]");

  /// Iceberg's metadata columns, and the partition field of `append` tables.
  private static final Set<String> RESERVED =
      Set.of(
          "_file",
          "_pos",
          "_deleted",
          "_spec_id",
          "_partition",
          "_row_id",
          "_last_updated_sequence_number",
          "_change_type",
          "_change_ordinal",
          "_commit_snapshot_id",
          Columns.TIMESTAMP + "_day");

  private final boolean isRoot;
  private final Set<String> taken = new HashSet<>();

  /// By stem, the positions of its columns in the order of their names.
  private final Map<String, Map<String, Integer>> stems = new HashMap<>();

  ColumnNames(List<NestedField> columns, boolean isRoot) {
    this.isRoot = isRoot;
    for (int i = 0; i < columns.size(); i++) {
      String name = columns.get(i).name();
      taken.add(folded(name));
      // Another engine's column "a.b" would clash with the fields of a struct "a".
      taken.add(folded(name.split("\\.", 2)[0]));
      stems.computeIfAbsent(stemOf(name), _ -> new TreeMap<>()).put(name, i);
    }
  }

  static String stemOf(String column) {
    return TYPE_SUFFIX.matcher(column).replaceFirst("");
  }

  String stem(String field) {
    String safe =
        UNSAFE.matcher(field.substring(0, Math.min(field.length(), CHARS_MAX))).replaceAll("_");
    String hashed = safe + "__" + hash(field);
    boolean isUsable =
        safe.equals(field)
            && !field.isEmpty()
            && !TYPE_SUFFIX.matcher(field).find()
            && !HASH_SUFFIX.matcher(field).find()
            && !(isRoot
                && (RESERVED.contains(folded(field))
                    || Columns.INITIAL.asStruct().field(field) != null))
            && !stems.containsKey(hashed)
            && (stems.containsKey(field) || !taken.contains(folded(field)));
    return isUsable ? field : hashed;
  }

  /// The positions of the columns that the struct had at first.
  Iterable<Integer> positions(String stem) {
    return stems.getOrDefault(stem, Map.of()).values();
  }

  /// Takes and returns the name of a new column.
  String add(String stem, Type type) {
    String name = stem;
    for (int attempt = 1; !taken.add(folded(name)); attempt++) {
      name = stem + "__" + word(type) + (attempt == 1 ? "" : attempt);
    }
    return name;
  }

  static String word(Type type) {
    return type.isNestedType() || type instanceof Types.DecimalType
        ? type.typeId().name().toLowerCase(Locale.ROOT)
        : type.toString();
  }

  /// Equal for names that an engine takes for the same, or that become the same in a Parquet file.
  private static String folded(String name) {
    return name.isEmpty()
        ? name
        : AvroSchemaUtil.makeCompatibleName(name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT))
            .toLowerCase(Locale.ROOT);
  }

  private static String hash(String name) {
    ByteBuffer chars = ByteBuffer.allocate(name.length() * Character.BYTES);
    chars.asCharBuffer().put(name);
    CRC32 crc = new CRC32();
    crc.update(chars);
    return HexFormat.of().toHexDigits(crc.getValue(), HASH_CHARS);
  }
}
