package io.floe.security.settings;

import io.floe.api.Caller;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Splits several principals in one text. Kafka's `super.users` separates them with semicolons,
/// because the subject of a certificate has commas. Floe's other lists use commas.
public final class PrincipalList {
  /// The key whose value is such a list.
  public static final String SUPER_USERS = SecuritySettings.SECTION + ".authorization.super-users";

  private static final Pattern BEFORE_PRINCIPAL =
      Pattern.compile("[;,\\s]+(?=" + Caller.USER_PREFIX + ")");

  /// In a subject, a backslash escapes a semicolon.
  private static final Pattern SEMICOLON = Pattern.compile("(?<!\\\\);");

  private PrincipalList() {}

  /// The principals of a setting that is one text. They are not checked.
  public static List<String> split(String text) {
    return SEMICOLON
        .splitAsStream(text)
        .flatMap(PrincipalList::splitEntry)
        .flatMap(each -> each.contains("=") ? Stream.of(each) : Stream.of(each.split(",", -1)))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /// The principals in one entry of a list. A name there may have commas and semicolons, so only
  /// the start of another principal ends it.
  static Stream<String> splitEntry(String entry) {
    return Stream.of(BEFORE_PRINCIPAL.split(entry, -1));
  }
}
