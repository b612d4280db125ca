package io.floe.multijvm.cluster;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// How the nodes of a test cluster are started.
///
/// @param seedCount nodes that every node is told as seeds: 1 to so many
/// @param settings given as `--set key=value` to each node; `%NODE%` is its id
/// @param javaOptions of each node's JVM; `%NODE%` is its id
/// @param hasFaultyDisks whether [TestCluster#diskFaults] works
/// @param isSecured as [ClusterSecurity] describes; clients then need [TestCluster#endpoint]
/// @param disks directories with segments on each node, of which the first is its data directory
/// @param services started by [TestCluster#form]
/// @param hasOwnSessions see [#withOwnSessions]
public record ClusterOptions(
    int seedCount,
    Map<String, String> settings,
    List<String> javaOptions,
    boolean hasFaultyDisks,
    boolean isSecured,
    int disks,
    Set<Service> services,
    boolean hasOwnSessions) {
  /// With this system property `true`, clusters are secured.
  public static final String SECURE_PROPERTY = "floe.test.secure";

  public ClusterOptions {
    settings = Map.copyOf(settings);
    javaOptions = List.copyOf(javaOptions);
    services = Set.copyOf(services);
    if (seedCount < 1 || disks < 1) {
      throw new IllegalArgumentException(seedCount + " seeds, " + disks + " disks");
    }
  }

  /// One disk for each node, and no services.
  public ClusterOptions(
      int seedCount,
      Map<String, String> settings,
      List<String> javaOptions,
      boolean hasFaultyDisks,
      boolean isSecured) {
    this(seedCount, settings, javaOptions, hasFaultyDisks, isSecured, 1, Set.of(), false);
  }

  public static ClusterOptions of(int seedCount) {
    return new ClusterOptions(
        seedCount, Map.of(), List.of(), false, Boolean.getBoolean(SECURE_PROPERTY));
  }

  public ClusterOptions with(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(settings);
    more.put(key, value);
    return new ClusterOptions(
        seedCount, more, javaOptions, hasFaultyDisks, isSecured, disks, services, hasOwnSessions);
  }

  public ClusterOptions withJavaOptions(String... options) {
    List<String> more = new java.util.ArrayList<>(javaOptions);
    more.addAll(List.of(options));
    return new ClusterOptions(
        seedCount, settings, more, hasFaultyDisks, isSecured, disks, services, hasOwnSessions);
  }

  public ClusterOptions withFaultyDisks() {
    return new ClusterOptions(
        seedCount, settings, javaOptions, true, isSecured, disks, services, hasOwnSessions);
  }

  public ClusterOptions secured() {
    return new ClusterOptions(
        seedCount, settings, javaOptions, hasFaultyDisks, true, disks, services, hasOwnSessions);
  }

  public ClusterOptions withDisks(int count) {
    return new ClusterOptions(
        seedCount,
        settings,
        javaOptions,
        hasFaultyDisks,
        isSecured,
        count,
        services,
        hasOwnSessions);
  }

  public ClusterOptions withService(Service service) {
    Set<Service> more = EnumSet.of(service);
    more.addAll(services);
    return new ClusterOptions(
        seedCount, settings, javaOptions, hasFaultyDisks, isSecured, disks, more, hasOwnSessions);
  }

  /// Starts each node in a session of its own. With Linux's autogroups, the nodes then get equal
  /// shares of busy processors. Otherwise each thread does, so a starting node's few threads starve
  /// beside the many of the running nodes. All clients share one session, so the nodes' sessions
  /// have a nice value of 4, which gives the clients 2.4 times the share of a node.
  public ClusterOptions withOwnSessions() {
    return new ClusterOptions(
        seedCount, settings, javaOptions, hasFaultyDisks, isSecured, disks, services, true);
  }
}
