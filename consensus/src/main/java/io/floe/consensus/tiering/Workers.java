package io.floe.consensus.tiering;

import java.util.List;

/// Runs requests that do not depend on each other: side by side on a node, and one after another in
/// the simulator.
public interface Workers {
  /// The request for one item.
  @FunctionalInterface
  interface Task<T> {
    void run(T item) throws TieringException;
  }

  /// Returns when no task is running. After a failure, which it throws, any item may be left out.
  <T> void forEach(List<T> items, Task<T> task) throws TieringException;
}
