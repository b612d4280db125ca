package io.floe.model;

/// Classifies the characters of text that clients choose.
public final class CodePoints {
  private CodePoints() {}

  /// False for what can break a line, change its direction or steer a terminal, and for a
  /// surrogate.
  public static boolean isPrintable(int codePoint) {
    int type = Character.getType(codePoint);
    return type != Character.CONTROL
        && type != Character.FORMAT
        && type != Character.SURROGATE
        && type != Character.LINE_SEPARATOR
        && type != Character.PARAGRAPH_SEPARATOR;
  }
}
