package io.floe.actors.metadata;

/// An actor's reply to an admin operation.
///
/// @param message for the person who asked, in either case
public record ClusterReply(boolean isDone, String message) {}
