package io.floe.model;

import java.util.Collection;
import java.util.Comparator;

/// Suggestions for misspelt names.
public final class Spelling {
  private Spelling() {}

  /// `"; did you mean NAME?"` with the known name that is nearest to `typed`, or the empty string
  /// when none is near. Of equally near names the first is chosen.
  public static String suggestion(String typed, Collection<String> known) {
    int distanceMax = Math.max(3, typed.length() / 3);
    return known.stream()
        // The lengths bound the distance from below, so a huge name costs nothing.
        .filter(name -> Math.abs(name.length() - typed.length()) <= distanceMax)
        .filter(name -> distance(name, typed) <= distanceMax)
        .min(Comparator.comparingInt(name -> distance(name, typed)))
        .map(name -> "; did you mean " + name + "?")
        .orElse("");
  }

  /// Levenshtein distance.
  private static int distance(String a, String b) {
    int[] previous = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int[] current = new int[b.length() + 1];
      current[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int change = previous[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        current[j] = Math.min(change, 1 + Math.min(previous[j], current[j - 1]));
      }
      previous = current;
    }
    return previous[b.length()];
  }
}
