package io.floe.multijvm.check;

/// Something in a history that must not be.
///
/// @param rule that is broken, in a word or two
/// @param key of what it is about
/// @param details for people
public record Finding(String rule, String key, String details) {
  @Override
  public String toString() {
    return rule + " (" + key + "): " + details;
  }
}
