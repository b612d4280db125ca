package io.floe.api.health;

import io.floe.api.admin.ClusterHealth.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The finding sources of one node. Their findings appear in the health report of every node, and
/// so in `floe doctor`, `/v1/health` and the metrics. A source that fails is logged, and affects no
/// other.
///
/// Thread-safety: any thread.
public final class Findings {
  private static final Logger LOG = LoggerFactory.getLogger(Findings.class);

  private final List<FindingSource> sources = new CopyOnWriteArrayList<>();

  /// The sources that failed the last time, so that a lasting failure is logged once.
  private final Set<FindingSource> failing = ConcurrentHashMap.newKeySet();

  public void register(FindingSource source) {
    sources.add(source);
  }

  /// The current findings of all sources, in the order of their registration.
  public List<Finding> collect() {
    List<Finding> findings = new ArrayList<>();
    for (FindingSource source : sources) {
      try {
        findings.addAll(source.findings());
        failing.remove(source);
      } catch (RuntimeException e) {
        if (failing.add(source)) {
          LOG.atWarn().setCause(e).log("Some health findings could not be collected");
        }
      }
    }
    return findings;
  }
}
