package io.floe.gateway.walrus;

/// Writes JSON as Rust's serde_json does: compact, or pretty with two spaces.
final class Json {
  private final StringBuilder text = new StringBuilder();
  private final boolean isPretty;
  private int depth;
  private boolean isFirst = true;

  Json(boolean isPretty) {
    this.isPretty = isPretty;
  }

  Json object() {
    return open('{');
  }

  Json endObject() {
    return close('}');
  }

  Json array() {
    return open('[');
  }

  Json endArray() {
    return close(']');
  }

  private Json open(char bracket) {
    text.append(bracket);
    depth++;
    isFirst = true;
    return this;
  }

  private Json close(char bracket) {
    depth--;
    if (!isFirst) {
      newLine();
    }
    text.append(bracket);
    isFirst = false;
    return this;
  }

  private void newLine() {
    if (isPretty) {
      text.append('\n').append("  ".repeat(depth));
    }
  }

  /// Before each element of an array.
  Json element() {
    if (!isFirst) {
      text.append(',');
    }
    isFirst = false;
    newLine();
    return this;
  }

  Json key(String name) {
    element();
    quoted(name);
    text.append(isPretty ? ": " : ":");
    return this;
  }

  Json number(long value) {
    text.append(value);
    return this;
  }

  Json bool(boolean value) {
    text.append(value);
    return this;
  }

  Json nothing() {
    text.append("null");
    return this;
  }

  Json string(String value) {
    quoted(value);
    return this;
  }

  private void quoted(String value) {
    text.append('"');
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> {
          if (c < 0x20) {
            text.append(String.format("\\u%04x", (int) c));
          } else {
            text.append(c);
          }
        }
      }
    }
    text.append('"');
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
