package io.floe.http.testing;

/// Values of [Order] for test classes. A shared cluster runs from its first use to the end of the
/// JVM, and even when idle it takes a quarter of a core. So the long classes that do not need
/// [TestCluster#shared()] run before those that start it.
public final class ClassOrder {
  /// The class starts all of its nodes itself.
  public static final int OWN_NODES = 1;

  /// The class uses only the shared secured cluster.
  public static final int SECURED_NODES = 2;

  private ClassOrder() {}
}
