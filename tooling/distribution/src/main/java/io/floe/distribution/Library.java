package io.floe.distribution;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A jar in the archive, with its entry in `libraries.conf`.
///
/// @param source where its source code is, or empty
/// @param bundles code of others inside the jar
record Library(
    Path jar, String group, String version, Work work, String source, List<Work> bundles) {

  /// Code under one licence.
  ///
  /// @param license an SPDX id
  /// @param copyright the notice to reproduce, or empty
  record Work(String name, String license, String copyright) {}

  String artifact() {
    return work.name();
  }

  String packageUrl() {
    return "pkg:maven/" + group + "/" + artifact() + "@" + version;
  }

  /// The library itself, then what it bundles.
  List<Work> works() {
    return Stream.concat(Stream.of(work), bundles.stream()).toList();
  }
}
