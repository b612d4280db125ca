package io.floe.multijvm.fault;

import java.io.IOException;
import java.util.Set;

/// A fault of a mirror's source, with that fault's own proof. It disturbs no node of the cluster.
record SourceFault(BackgroundFault fault) implements BackgroundFault {
  @Override
  public String describe() {
    return "the mirror's source: " + fault.describe();
  }

  @Override
  public Set<Integer> disturbed() {
    return Set.of();
  }

  @Override
  public void inject() throws IOException, InterruptedException {
    fault.inject();
  }

  @Override
  public Witness watch() throws IOException {
    return fault.watch();
  }

  @Override
  public Proof end() throws IOException, InterruptedException {
    return fault.end();
  }
}
