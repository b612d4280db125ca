package io.floe.tables.files;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names of the files that Floe writes. Each begins with the sequence number of the commit for
/// which it was written.
public final class TableFileNames {
  private static final Pattern OWN = Pattern.compile("(\\d{12,18})-floe-.+");

  private static final Pattern CONVERTED =
      Pattern.compile("\\d{12,18}-floe-.+-column(\\d{1,9})\\.parquet");

  private TableFileNames() {}

  /// The end of a data file's name.
  ///
  /// @param convertedColumn the last replacement for a column whose values it has, or 0
  static String dataSuffix(int convertedColumn) {
    return (convertedColumn == 0 ? "" : "-column" + convertedColumn) + ".parquet";
  }

  /// What [#dataSuffix] was given; 0 for a file of another writer.
  public static int convertedColumn(String location) {
    Matcher parts = CONVERTED.matcher(name(location));
    return parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
  }

  /// The location of a new file.
  ///
  /// @param directory `data` or `metadata`
  public static String of(String table, String directory, long sequenceNumber, String name) {
    return String.format(
        Locale.ROOT, "%s/%s/%012d-floe-%s", table, directory, sequenceNumber, name);
  }

  public static String name(String location) {
    return location.substring(location.lastIndexOf('/') + 1);
  }

  /// Empty for a file of another writer.
  public static OptionalLong sequenceNumber(String location) {
    Matcher parts = OWN.matcher(name(location));
    return parts.matches() ? OptionalLong.of(Long.parseLong(parts.group(1))) : OptionalLong.empty();
  }
}
