package io.floe.api.admin;

/// An actor's reply to an admin operation. [Admin] reports it as an [AdminResult].
///
/// @param message for the person who asked, in either case
public record ClusterReply(boolean isDone, String message) {}
