package io.floe.model.schema;

import java.util.Collection;
import java.util.List;
import org.pcollections.PSortedMap;

/// The versions of a subject, of which it has at least one.
///
/// @param revision the registry's revision at the subject's last change
public record Subject(String name, long revision, PSortedMap<Integer, Version> versions) {
  /// One version.
  ///
  /// @param isDeleted whether it is soft-deleted
  public record Version(int number, int id, boolean isDeleted) {}

  /// All versions, oldest first.
  public Collection<Version> all() {
    return versions.values();
  }

  /// The versions that are not soft-deleted, oldest first.
  public List<Version> live() {
    return all().stream().filter(version -> !version.isDeleted()).toList();
  }
}
