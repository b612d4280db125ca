package io.floe.model;

/// The JVM's limit on direct buffers and automatic arenas: `-XX:MaxDirectMemorySize`, which
/// defaults to the maximum heap size. An allocation beyond it throws `OutOfMemoryError`.
public final class DirectMemory {
  private DirectMemory() {}

  /// The limit. Without the flag that opens `jdk.internal.misc`, which every store needs, its
  /// default.
  public static long limitBytes() {
    try {
      // The management beans would take longer to load than the library takes to open.
      return (long) Class.forName("jdk.internal.misc.VM").getMethod("maxDirectMemory").invoke(null);
    } catch (ReflectiveOperationException e) {
      return Runtime.getRuntime().maxMemory();
    }
  }
}
