package io.floe.model.schedule;

/// The names of the headers of scheduled records.
public final class ScheduleHeaders {
  /// The time at which a record is due.
  public static final String AT = "floe.deliver.at";

  /// The delay after its append.
  public static final String AFTER = "floe.deliver.after";

  /// On a copy: `TOPIC/PARTITION/OFFSET/DUE`, the last in milliseconds since 1970.
  public static final String ORIGIN = "floe.scheduled";

  /// Marks the records in which a partition's leader stores what it has delivered.
  public static final String PROGRESS = "floe.schedule.progress";

  private ScheduleHeaders() {}

  /// Whether a copy keeps a header of its record.
  public static boolean isCopied(String name) {
    return !name.equals(AT) && !name.equals(AFTER) && !name.equals(ORIGIN);
  }
}
