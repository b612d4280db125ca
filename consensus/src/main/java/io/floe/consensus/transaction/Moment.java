package io.floe.consensus.transaction;

/// The time of an event on both of a node's clocks.
///
/// @param wallMillis the time of day, which may step
/// @param steadyMillis never steps, and has an arbitrary origin
public record Moment(long wallMillis, long steadyMillis) {}
