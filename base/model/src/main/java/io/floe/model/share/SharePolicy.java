package io.floe.model.share;

/// The group configs that a share partition obeys.
///
/// @param isOrderedByKey whether a record waits until the earlier ones of its key are finished
/// @param unfinishedMax the most records that the partition tracks at once
/// @param deliveriesMax after so many deliveries without an accept, a record is given up
/// @param backoffMillis the delay after the first failed delivery; 0 for none
/// @param hasDeadLetters whether a record that is given up goes to a dead-letter topic
public record SharePolicy(
    boolean isOrderedByKey,
    int unfinishedMax,
    int deliveriesMax,
    long lockMillis,
    long backoffMillis,
    long backoffMaxMillis,
    boolean mayRenew,
    boolean hasDeadLetters) {

  /// How long a record waits after so many deliveries have failed.
  public long delayMillis(int deliveries) {
    long delay = deliveries == 0 ? 0 : backoffMillis;
    for (int i = 1; i < deliveries && delay < backoffMaxMillis; i++) {
      delay *= 2;
    }
    return Math.min(delay, backoffMaxMillis);
  }
}
