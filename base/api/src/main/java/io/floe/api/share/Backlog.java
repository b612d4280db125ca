package io.floe.api.share;

/// What a session could acquire in one partition now.
///
/// @param records counted up to the limit that was asked for
/// @param bytes of the log from the first of them on, as Kafka estimates it; 0 without records
public record Backlog(int records, long bytes) {
  public static final Backlog NONE = new Backlog(0, 0);
}
