package io.floe.consensus.transit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// What a writer knows of one process's [RelayCore]: its latest call, and the results that it has
/// yet to collect.
///
/// Thread-safety: none.
///
/// @param <R> a writer's result
public final class RelayInbox<R> {
  /// Keeps a response far below the limit of a message.
  private static final int RESULTS_MAX = 4_096;

  private final TransitRules rules;
  private final Deque<RelayCore.Result<R>> results = new ArrayDeque<>();
  private long latestCall;

  public RelayInbox(TransitRules rules) {
    this.rules = rules;
  }

  /// Whether a call's batches may be appended now. A call that the relay has given up may still be
  /// loading its blocks while the next one passes.
  public boolean admit(long call) {
    if (call <= latestCall && rules.dropsOvertakenCalls()) {
      return false;
    }
    latestCall = call;
    return true;
  }

  public void answered(long ticket, R result) {
    results.add(new RelayCore.Result<>(ticket, result));
  }

  public boolean hasResults() {
    return !results.isEmpty();
  }

  public List<RelayCore.Result<R>> takeResults() {
    List<RelayCore.Result<R>> taken = new ArrayList<>();
    while (!results.isEmpty() && taken.size() < RESULTS_MAX) {
      taken.add(results.remove());
    }
    return taken;
  }
}
