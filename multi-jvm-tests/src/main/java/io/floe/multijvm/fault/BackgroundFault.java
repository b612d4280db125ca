package io.floe.multijvm.fault;

import java.io.IOException;
import java.time.Duration;

/// A fault that can stay while another one comes and goes. It needs no healthy cluster to end.
public interface BackgroundFault extends Fault {
  /// Begins to observe the injected fault.
  Witness watch() throws IOException;

  /// Observes a fault from some moment on.
  @FunctionalInterface
  interface Witness {
    /// Whether the fault has had its effect between that moment and now.
    Proof proof() throws IOException;

    /// Waits until the fault has had its effect, or the time is over.
    default Proof await(Duration limit) throws IOException, InterruptedException {
      long endNanos = System.nanoTime() + limit.toNanos();
      Proof proof = proof();
      while (!proof.isBitten() && System.nanoTime() - endNanos < 0) {
        Thread.sleep(200);
        proof = proof();
      }
      return proof;
    }

    /// Of a fault that counts what it affects.
    ///
    /// @param what follows the number in the evidence
    static Witness counting(Counter counter, String what) throws IOException {
      long before = counter.get();
      return () -> {
        long count = counter.get() - before;
        return new Proof(count > 0, count + " " + what);
      };
    }
  }

  /// A number that only grows.
  @FunctionalInterface
  interface Counter {
    long get() throws IOException;
  }
}
