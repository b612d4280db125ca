package io.floe.schemas.format;

/// Bounds the memory and time that one record takes. A few bytes can stand for 2^60 nulls, or
/// repeat a long name from the schema. Every decoder gets the budget, so it also says how exact the
/// record's values must be.
public final class ValueBudget {
  private static final int VALUES_MIN = 50_000;
  private static final int VALUES_MAX = 500_000;
  private static final int CHARS_MIN = 1 << 20;
  private static final int CHARS_MAX = 32 << 20;
  private static final long PER_BYTE = 256;

  private final long valuesMax;
  private final long charsMax;
  private long values;
  private long chars;
  private boolean isCoarse;

  public ValueBudget(int recordBytes) {
    valuesMax = Math.min(VALUES_MAX, VALUES_MIN + PER_BYTE * recordBytes);
    charsMax = Math.min(CHARS_MAX, CHARS_MIN + PER_BYTE * recordBytes);
  }

  /// Errors: [InvalidValue].
  public void countValues(int more) {
    values += more;
    if (values > valuesMax) {
      throw new InvalidValue("it has more than " + valuesMax + " values");
    }
  }

  /// Counts and returns text that the record's own size does not bound. Errors: [InvalidValue].
  public String counted(String text) {
    chars += text.length();
    if (chars > charsMax) {
      throw new InvalidValue("it expands to more than " + charsMax + " characters");
    }
    return text;
  }

  /// Repeats the budget's failure, if it has failed. Errors: [InvalidValue].
  public void requireNotExceeded() {
    countValues(0);
    var _ = counted("");
  }

  /// Makes times lose their nanoseconds and JSON's zeros their sign, without a [Misfit]. Release
  /// 0.4.0 wrote its rows in this way.
  public void coarsen() {
    isCoarse = true;
  }

  public boolean isCoarse() {
    return isCoarse;
  }

  public int charsLeft() {
    return (int) (charsMax - chars);
  }

  /// Errors: [InvalidValue].
  public static void requireDepth(int depth) {
    if (depth > FormatLimits.DEPTH_MAX) {
      throw new InvalidValue("it is nested more than " + FormatLimits.DEPTH_MAX + " deep");
    }
  }
}
