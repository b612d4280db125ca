package io.floe.multijvm.cluster;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How the nodes of a test cluster are started.
///
/// @param seedCount nodes that every node is told as seeds: 1 to so many
/// @param settings given as `--set key=value` to each node; `%NODE%` is its id
/// @param javaOptions of each node's JVM; `%NODE%` is its id
/// @param hasFaultyDisks whether [TestCluster#diskFaults] works
/// @param isSecured as [ClusterSecurity] describes; clients then need [TestCluster#endpoint]
/// @param dataDirs of nodes that shall not have theirs below the run's directory
public record ClusterOptions(
    int seedCount,
    Map<String, String> settings,
    List<String> javaOptions,
    Map<Integer, Path> dataDirs,
    boolean hasFaultyDisks,
    boolean isSecured) {
  /// With this system property `true`, clusters are secured.
  public static final String SECURE_PROPERTY = "floe.test.secure";

  public ClusterOptions {
    settings = Map.copyOf(settings);
    javaOptions = List.copyOf(javaOptions);
    dataDirs = Map.copyOf(dataDirs);
    if (seedCount < 1) {
      throw new IllegalArgumentException(seedCount + " seeds");
    }
  }

  public static ClusterOptions of(int seedCount) {
    return new ClusterOptions(
        seedCount, Map.of(), List.of(), Map.of(), false, Boolean.getBoolean(SECURE_PROPERTY));
  }

  public ClusterOptions with(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(key, value);
    return new ClusterOptions(seedCount, more, javaOptions, dataDirs, hasFaultyDisks, isSecured);
  }

  public ClusterOptions withJavaOptions(String... options) {
    List<String> more = new java.util.ArrayList<>(javaOptions);
    more.addAll(List.of(options));
    return new ClusterOptions(seedCount, settings, more, dataDirs, hasFaultyDisks, isSecured);
  }

  public ClusterOptions withFaultyDisks() {
    return new ClusterOptions(seedCount, settings, javaOptions, dataDirs, true, isSecured);
  }

  public ClusterOptions secured() {
    return new ClusterOptions(seedCount, settings, javaOptions, dataDirs, hasFaultyDisks, true);
  }

  public ClusterOptions withDataDir(int node, Path directory) {
    Map<Integer, Path> more = new TreeMap<>(dataDirs);
    more.put(node, directory);
    return new ClusterOptions(seedCount, settings, javaOptions, more, hasFaultyDisks, isSecured);
  }
}
