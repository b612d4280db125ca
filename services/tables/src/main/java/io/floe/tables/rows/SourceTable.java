package io.floe.tables.rows;

import io.floe.schemas.format.Shape;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// What the change events have shown of a source table's columns. Debezium sends no event for an
/// `ALTER`, so one is inferred when an event has other columns than its predecessor.
///
/// @param versions the last ones, oldest first
/// @param columns those of the last version, in the source's order
/// @param readUntil the latest event
record SourceTable(
    List<Version> versions, List<Column> columns, List<Dropped> dropped, Moment readUntil) {
  static final SourceTable UNKNOWN = new SourceTable(List.of(), List.of(), List.of(), Moment.FIRST);
  static final int VERSIONS_MAX = 32;

  /// @param source the database and table of its first event
  record Version(long signature, Moment since, String source) {}

  /// @param impliesValue whether adding it gives the source's existing rows a value
  record Column(int column, Moment since, boolean impliesValue) {}

  record Dropped(int column, Moment at) {}

  /// Which version of the source table an event has.
  sealed interface Age {
    /// When that version was first seen.
    Moment since();
  }

  /// One that was seen before, or that is older than the last one.
  record Past(Moment since) implements Age {}

  /// A new one.
  record Altered(Version version, boolean isPostgres) implements Age {
    @Override
    public Moment since() {
      return version.since();
    }
  }

  /// A hash of the names and types of an event's columns.
  static long signature(Shape.Struct row) {
    String text =
        row.fields().stream()
            .map(each -> each.name().length() + ":" + each.name() + describe(each.shape()))
            .collect(Collectors.joining());
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
  }

  /// Tables store the hash, so these texts must not change.
  private static String describe(Shape shape) {
    return switch (shape.decoded()) {
      case Shape.Scalar scalar -> scalar.name();
      case Shape.Decimal(int precision, int scale) -> precision + "." + scale;
      case Shape.ListOf list -> "[" + describe(list.element()) + "]";
      case Shape.MapOf map -> "{" + describe(map.key()) + describe(map.value()) + "}";
      default -> "()";
    };
  }

  /// An old event can follow a new one: from another partition, after the connector has restarted,
  /// or from a shard of the source table that has not been altered yet.
  ///
  /// @param isLate whether the table has converted this event or a later one
  Age age(long signature, Moment moment, Supplier<ChangeEvents.Source> origin, boolean isLate) {
    Version last = versions.isEmpty() ? null : versions.getLast();
    if (last != null && last.signature() == signature && !last.since().isAfter(moment)) {
      return new Past(last.since());
    }
    Version same = null;
    Moment since = Moment.FIRST;
    for (Version each : versions) {
      boolean hasBegun = !each.since().isAfter(moment);
      same = each.signature() == signature && (hasBegun || same == null) ? each : same;
      since = hasBegun ? each.since() : since;
    }
    ChangeEvents.Source source = origin.get();
    if (same != null
        && last != null
        && (last.since().isAfter(moment) || !last.source().equals(source.table()))) {
      return new Past(same.since());
    }
    if (isLate) {
      return new Past(since);
    }
    return new Altered(new Version(signature, moment, source.table()), source.isPostgres());
  }

  SourceTable readUntil(Moment moment) {
    return moment.isAfter(readUntil) ? new SourceTable(versions, columns, dropped, moment) : this;
  }
}
