package io.floe.embedded;

/// When an append returns.
public enum Sync {
  /// When its records are on the disk, synced. Appends of many threads share a sync.
  EACH,
  /// When its records are written. They outlive the process, however it ends, but not the machine:
  /// the sync follows within a second, or with the next save of a cursor. On a log whose settings
  /// say [#EACH] or [#BACKGROUND] an append waits for the sync, too.
  WRITTEN,
  /// When its records are handed to the log's thread, which writes and syncs them at once and
  /// without pause: an end of the process loses what it had not written by then, usually some
  /// milliseconds' worth, at most 64 MiB. [EmbeddedTopic#flush()] waits for it.
  BACKGROUND
}
