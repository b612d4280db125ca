package io.floe.schemas.format;

/// The place in a value that a check has reached, for its errors.
///
/// Thread-safety: none.
public final class FieldPath {
  private final String[] names = new String[FormatLimits.DEPTH_MAX];

  /// Negative where the level is a name.
  private final long[] indexes = new long[FormatLimits.DEPTH_MAX];

  private int depth;

  public void clear() {
    depth = 0;
  }

  /// Errors: [InvalidValue] if the value is nested too deeply.
  public void enter(String name) {
    enter(-1);
    names[depth - 1] = name;
  }

  /// As above, for an element of an array.
  public void enter(long index) {
    if (depth == indexes.length) {
      // The whole path would crowd the rule out of the message.
      depth = 1;
      throw new InvalidValue("it is nested more than " + indexes.length + " deep");
    }
    indexes[depth++] = index;
  }

  public void leave() {
    depth--;
  }

  /// The error for a rule that is broken here, in the form of JSON Schema's errors.
  public InvalidValue broken(String rule) {
    StringBuilder path = new StringBuilder();
    for (int i = 0; i < depth; i++) {
      path.append('/').append(indexes[i] < 0 ? Messages.brief(names[i]) : indexes[i]);
    }
    return new InvalidValue(depth == 0 ? rule : "at " + path + ": " + rule);
  }
}
