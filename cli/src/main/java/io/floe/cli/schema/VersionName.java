package io.floe.cli.schema;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `SUBJECT` or `SUBJECT:VERSION` on a command line.
///
/// @param version a number, or `latest`
record VersionName(String subject, String version) {
  static final String LATEST = "latest";

  private static final Pattern WITH_VERSION = Pattern.compile("(.+):(\\d+|latest)");

  static VersionName parse(String text) {
    Matcher parts = WITH_VERSION.matcher(text);
    return parts.matches()
        ? new VersionName(parts.group(1), parts.group(2))
        : new VersionName(text, LATEST);
  }

  String path() {
    return RegistryClient.subject(subject) + "/versions/" + version;
  }
}
