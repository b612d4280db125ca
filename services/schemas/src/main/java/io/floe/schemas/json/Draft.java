package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.SpecificationVersion;
import java.util.stream.Stream;

/// A version of JSON Schema.
enum Draft {
  V4("draft-04", SpecificationVersion.DRAFT_4),
  V6("draft-06", SpecificationVersion.DRAFT_6),
  V7("draft-07", SpecificationVersion.DRAFT_7),
  V2019("2019-09", SpecificationVersion.DRAFT_2019_09),
  V2020("2020-12", SpecificationVersion.DRAFT_2020_12);

  private final String name;
  private final SpecificationVersion version;

  Draft(String name, SpecificationVersion version) {
    this.name = name;
    this.version = version;
  }

  /// Draft 7, as in Confluent's clients, unless `$schema` names another.
  static Draft of(JsonNode schema) {
    String declared = schema.path("$schema").asText();
    return Stream.of(values())
        .filter(draft -> declared.contains(draft.name))
        .findFirst()
        .orElse(V7);
  }

  SpecificationVersion version() {
    return version;
  }

  boolean isBefore(Draft other) {
    return compareTo(other) < 0;
  }
}
