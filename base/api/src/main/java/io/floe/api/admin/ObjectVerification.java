package io.floe.api.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A check of the object store. The admin API returns it as it is.
///
/// @param startedAt milliseconds since 1970
/// @param objects checked so far
/// @param bytes of the intact ones
/// @param damage the first of the `damaged` objects of segments
/// @param restorePoints how many retained points were read
/// @param otherDamage missing or corrupt restore points and pins, which count as `damaged` too
/// @param problem why the run could not finish
public record ObjectVerification(
    long startedAt,
    boolean deep,
    boolean running,
    long objects,
    long bytes,
    long damaged,
    List<Damage> damage,
    int restorePoints,
    List<String> otherDamage,
    @Nullable String problem) {
  public ObjectVerification {
    damage = List.copyOf(damage);
    // A node of 0.3.0 does not send it.
    otherDamage = otherDamage == null ? List.of() : List.copyOf(otherDamage);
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
