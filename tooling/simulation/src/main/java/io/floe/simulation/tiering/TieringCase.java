package io.floe.simulation.tiering;

/// What a set of seeds must have gone through.
public enum TieringCase {
  REQUEST_FAILED,
  ANSWER_LOST,
  LONG_PAUSE,
  UPLOAD,
  EVICTION,
  DAMAGE_FOUND,
  ARCHIVE,
  DEEP_ARCHIVE,
  REWRITE,
  TOPIC_DELETED,
  POINT,
  POINT_BEHIND,
  POINT_SUPERSEDED,
  OBJECT_SWEPT,
  RESTORE,
  RESTORE_REFUSED
}
