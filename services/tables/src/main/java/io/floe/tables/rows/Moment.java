package io.floe.tables.rows;

/// A record's place in the history of its schema. A registered schema has its id. A change event
/// has the time of the change in the source, and then the time when Debezium processed it.
record Moment(long major, long minor) implements Comparable<Moment> {
  static final Moment FIRST = new Moment(0, 0);

  static Moment ofSchema(int id) {
    return new Moment(id, 0);
  }

  boolean isAfter(Moment other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(Moment other) {
    return major == other.major
        ? Long.compare(minor, other.minor)
        : Long.compare(major, other.major);
  }
}
