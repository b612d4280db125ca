package io.floe.schemas.format;

import java.io.Writer;

/// Collects text, and throws [InvalidValue] when it grows past a limit.
public final class BoundedText extends Writer {
  private final StringBuilder text = new StringBuilder();
  private final int charsMax;

  public BoundedText(int charsMax) {
    this.charsMax = charsMax;
  }

  @Override
  public void write(char[] chars, int from, int length) {
    if (length > charsMax - text.length()) {
      throw new InvalidValue("its JSON would have more than " + charsMax + " characters");
    }
    text.append(chars, from, length);
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}

  @Override
  public String toString() {
    return text.toString();
  }
}
