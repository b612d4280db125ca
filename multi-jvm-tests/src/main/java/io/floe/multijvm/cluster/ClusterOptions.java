package io.floe.multijvm.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// How the nodes of a test cluster are started.
///
/// @param seedCount nodes that every node is told as seeds: 1 to so many
/// @param settings given as `--set key=value` to each node; `%NODE%` is its id
/// @param javaOptions of each node's JVM; `%NODE%` is its id
/// @param hasFaultyDisks whether [TestCluster#diskFaults] works
/// @param isSecured as [ClusterSecurity] describes; clients then need [TestCluster#endpoint]
public record ClusterOptions(
    int seedCount,
    Map<String, String> settings,
    List<String> javaOptions,
    boolean hasFaultyDisks,
    boolean isSecured) {
  /// With this system property `true`, clusters are secured.
  public static final String SECURE_PROPERTY = "floe.test.secure";

  public ClusterOptions {
    settings = Map.copyOf(settings);
    javaOptions = List.copyOf(javaOptions);
    if (seedCount < 1) {
      throw new IllegalArgumentException(seedCount + " seeds");
    }
  }

  public static ClusterOptions of(int seedCount) {
    return new ClusterOptions(
        seedCount, Map.of(), List.of(), false, Boolean.getBoolean(SECURE_PROPERTY));
  }

  public ClusterOptions with(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(key, value);
    return new ClusterOptions(seedCount, more, javaOptions, hasFaultyDisks, isSecured);
  }

  public ClusterOptions withJavaOptions(String... options) {
    List<String> more = new java.util.ArrayList<>(javaOptions);
    more.addAll(List.of(options));
    return new ClusterOptions(seedCount, settings, more, hasFaultyDisks, isSecured);
  }

  public ClusterOptions withFaultyDisks() {
    return new ClusterOptions(seedCount, settings, javaOptions, true, isSecured);
  }

  public ClusterOptions secured() {
    return new ClusterOptions(seedCount, settings, javaOptions, hasFaultyDisks, true);
  }
}
