package io.floe.http.v1.groups;

import io.floe.http.rest.Problem;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.UUID;

/// An order of the list of groups.
enum GroupOrder {
  ID,
  LAG_RECORDS,
  LAG_SECONDS;

  /// Keeps a cursor short enough for a URL: an id may have 32,767 bytes.
  private static final int NAME_CHARS_MAX = 256;

  /// A place in the list, and as text the value of `after`.
  ///
  /// @param lag -1 if it is unknown, and 0 in the order by id
  record Place(long lag, String name) implements Comparable<Place> {
    private static final Comparator<Place> ORDER =
        Comparator.comparingLong(Place::lag).reversed().thenComparing(Place::name);

    @Override
    public int compareTo(Place other) {
      return ORDER.compare(this, other);
    }
  }

  static GroupOrder parse(String sort) {
    return switch (sort) {
      case "id" -> ID;
      case "lagRecords" -> LAG_RECORDS;
      case "lagSeconds" -> LAG_SECONDS;
      default ->
          throw Problem.invalid(
              "sort", "must be id, lagRecords or lagSeconds, not " + Problem.quote(sort));
    };
  }

  Place place(GroupJson.Summary group) {
    Long records = group.lagRecords();
    Double seconds = group.lagSeconds();
    long lag =
        switch (this) {
          case ID -> 0;
          case LAG_RECORDS -> records == null ? -1 : records;
          case LAG_SECONDS -> seconds == null ? -1 : Math.round(seconds * 1000);
        };
    return new Place(lag, name(group.id()));
  }

  String cursor(Place place) {
    return this == ID ? place.name() : place.lag() + ":" + place.name();
  }

  Place parseCursor(String after) {
    if (this == ID) {
      return new Place(0, after);
    }
    String[] parts = after.split(":", 2);
    if (parts.length != 2 || !parts[0].matches("-?[0-9]{1,18}")) {
      throw Problem.invalid("after", "must be the next of a page with the same sort");
    }
    return new Place(Long.parseLong(parts[0]), parts[1]);
  }

  private static String name(String id) {
    return id.codePointCount(0, id.length()) <= NAME_CHARS_MAX
        ? id
        : id.substring(0, id.offsetByCodePoints(0, NAME_CHARS_MAX))
            + UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8));
  }
}
