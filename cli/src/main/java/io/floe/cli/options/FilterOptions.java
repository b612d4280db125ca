package io.floe.cli.options;

import io.floe.cli.output.CommandFailure;
import io.floe.http.filter.RecordFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select records. A record must meet all that are given.
public final class FilterOptions {
  @Option(
      names = "--search",
      paramLabel = "TEXT",
      description = "Only records with this text in their key, value or headers.")
  @Nullable String text;

  @Option(names = "--key", paramLabel = "KEY", description = "Only records with exactly this key.")
  @Nullable String key;

  @Option(
      names = "--header",
      paramLabel = "NAME[=VALUE]",
      description = "Only records with this header; may be repeated.")
  List<String> headers = List.of();

  @Option(
      names = "--field",
      paramLabel = "PATH[=VALUE]",
      description =
          "Only records whose JSON or decoded value has this field, such as customer.name=Ada; may be repeated.")
  List<String> fields = List.of();

  @Option(
      names = "--match-case",
      description = "Let letter case count in --search, --header and --field.")
  boolean matchesCase;

  /// The filter; null if no condition is given.
  public @Nullable RecordFilter filter() {
    try {
      RecordFilter filter = new RecordFilter(text, key, headers, fields, !matchesCase);
      if (text != null || filter.namesParts()) {
        return filter;
      }
    } catch (RecordFilter.Invalid e) {
      throw CommandFailure.usage("--" + e.condition() + " " + e.getMessage());
    }
    if (matchesCase) {
      throw CommandFailure.usage("--match-case needs --search, --header or --field");
    }
    return null;
  }
}
