package io.floe.cli.output;

/// Nouns in messages.
public final class Nouns {
  private Nouns() {}

  /// Such as `1 segment` or `2 segments`.
  public static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
