package io.floe.consensus.recovery;

/// A recovery that is needless or impossible. The message tells the operator why.
public final class RecoveryRefused extends Exception {
  private static final long serialVersionUID = 1;

  RecoveryRefused(String message) {
    super(message);
  }
}
