package io.floe.compatibility;

import java.util.List;

/// What a fixture writer needs to know about the feature levels of the release that it runs with.
final class FeatureLevels {
  private FeatureLevels() {}

  /// The highest level of the release on the class path. Release f4bb073f has no class for levels.
  static int highest() throws ReflectiveOperationException {
    Class<?> type;
    try {
      type = Class.forName("io.floe.model.metadata.FeatureLevel");
    } catch (ClassNotFoundException e) {
      return 1;
    }
    return (int) type.getMethod("number").invoke(type.getField("HIGHEST").get(null));
  }

  /// The level that the lines of a [Fixture] state. Those of release f4bb073f state none.
  static int of(List<String> contents) {
    List<List<String>> lines = Fixture.select(contents, "level");
    return lines.isEmpty() ? 1 : Integer.parseInt(lines.getLast().get(1));
  }
}
