package io.floe.model.share;

/// A record that its group has given up, and that must reach the dead-letter topic.
///
/// @param isRejected whether a member rejected it; otherwise it ran out of deliveries
public record DeadLetter(long offset, int deliveryCount, boolean isRejected) {}
