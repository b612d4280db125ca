package io.floe.schemas.format;

/// One reason why a schema cannot read what another has written.
///
/// @param type the name that Confluent's registry has for the nearest kind of difference
/// @param description names the field and the rule
public record Incompatibility(String type, String description) {
  /// The schemas could not be compared, which counts as incompatible.
  public static Incompatibility undecided(String reason) {
    return new Incompatibility("COMPARISON_FAILED", "the schemas cannot be compared: " + reason);
  }
}
