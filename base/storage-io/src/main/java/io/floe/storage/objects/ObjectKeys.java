package io.floe.storage.objects;

import java.util.regex.Pattern;

/// The syntax of keys: names of `A-Z a-z 0-9 _ -`, joined by `/`. A name may also have `.` and `=`
/// inside, as the files of tables do. Such a key cannot leave a directory.
public final class ObjectKeys {
  private static final Pattern NAME = Pattern.compile("(?![.=])[A-Za-z0-9_.=-]{1,255}(?<![.])");

  private ObjectKeys() {}

  public static boolean isKey(String text) {
    for (String name : text.split("/", -1)) {
      if (!NAME.matcher(name).matches()) {
        return false;
      }
    }
    return true;
  }

  public static String requireKey(String key) {
    if (!isKey(key)) {
      throw new IllegalArgumentException("not an object key: " + key);
    }
    return key;
  }

  /// See [ObjectStore#list].
  public static String requirePrefix(String prefix) {
    if (!prefix.isEmpty()
        && !(prefix.endsWith("/") && isKey(prefix.substring(0, prefix.length() - 1)))) {
      throw new IllegalArgumentException("not a prefix of object keys: " + prefix);
    }
    return prefix;
  }
}
