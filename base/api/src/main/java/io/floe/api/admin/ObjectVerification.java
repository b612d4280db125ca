package io.floe.api.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A check of the object store. The admin API returns it as it is.
///
/// @param startedAt milliseconds since 1970
/// @param objects checked so far
/// @param bytes of the intact ones
/// @param damage the first of the `damaged` objects
/// @param problem why the run could not finish
public record ObjectVerification(
    long startedAt,
    boolean deep,
    boolean running,
    long objects,
    long bytes,
    long damaged,
    List<Damage> damage,
    @Nullable String problem) {
  public ObjectVerification {
    damage = List.copyOf(damage);
  }

  /// One missing or corrupt object.
  ///
  /// @param repairable whether its segment still has replicas, from which it is uploaded again
  public record Damage(
      String topic,
      int partition,
      long baseOffset,
      long endOffset,
      String key,
      boolean repairable,
      String problem) {}
}
