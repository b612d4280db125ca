package io.floe.model.bytes;

/// The version of a format that this release writes and reads, and the wording of the error for any
/// other. `docs/internals/formats.md` lists the formats.
///
/// @param format the format's name in messages, such as `tail journal`
public record FormatVersion(String format, int number) {
  private static final String ADVICE = "; use the release of Floe that wrote it, or a newer one";

  /// Says that bytes have the version `found`. The caller adds where they are.
  public String unsupported(long found) {
    return format + " has format version " + found + ", this release supports " + number + ADVICE;
  }

  /// Says that intact bytes hold something that this version does not define.
  ///
  /// @param what such as `record kind 7`
  public String undefined(String what) {
    return format
        + " has "
        + what
        + ", which format version "
        + number
        + " does not define"
        + ADVICE;
  }
}
