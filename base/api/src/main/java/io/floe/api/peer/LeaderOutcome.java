package io.floe.api.peer;

/// What became of a request for one partition, over all its attempts.
public sealed interface LeaderOutcome<A> {

  /// The leader's response for the partition, which may be a refusal that is final.
  ///
  /// @param followsUnknown whether an earlier attempt may have been carried out too
  record Answered<A>(A value, boolean followsUnknown) implements LeaderOutcome<A> {
    public Answered(A value) {
      this(value, false);
    }
  }

  /// No attempt was carried out, so another one is safe.
  record NotDone<A>(String reason) implements LeaderOutcome<A> {}

  /// An attempt may have been carried out.
  ///
  /// @param reason why the latest attempt has no response
  record Unknown<A>(String reason) implements LeaderOutcome<A> {}
}
