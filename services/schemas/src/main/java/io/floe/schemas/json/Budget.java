package io.floe.schemas.json;

import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Progress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// Bounds the work of one validation or comparison, which a short schema can make exponential.
///
/// Thread-safety: none.
final class Budget {
  private static final int DEPTH_MAX = 400;
  private static final int CHARS_PER_STEP = 50;

  private final Map<String, Predicate<String>> patterns = new HashMap<>();
  private final Progress progress;
  private long stepsLeft;
  private int chars;

  Budget(long steps) {
    this(steps, new Progress(() -> false));
  }

  Budget(long steps, Progress progress) {
    this.progress = progress;
    this.stepsLeft = steps;
  }

  /// Errors: [InvalidValue] when the budget is used up.
  void step(int depth) {
    progress.step();
    if (--stepsLeft < 0 || depth > DEPTH_MAX) {
      throw new InvalidValue("the schema is too complex to evaluate");
    }
  }

  /// Whether a regular expression occurs in a text. Backtracking counts against the budget.
  boolean matches(String regex, String text) {
    step(0);
    try {
      return patterns.computeIfAbsent(regex, this::compile).test(text);
    } catch (PatternSyntaxException e) {
      throw new InvalidValue(
          "pattern "
              + Messages.brief(regex)
              + " is not a regular expression: "
              + e.getDescription());
    } catch (StackOverflowError _) {
      throw new InvalidValue("pattern " + Messages.brief(regex) + " is too complex to evaluate");
    }
  }

  /// JSON Schema's dialect is JavaScript's. Schemas that were written for Java's validators also
  /// have forms such as `(?i)` and `\A`, which JavaScript refuses or takes for plain letters.
  private Predicate<String> compile(String regex) {
    countChars(regex.length());
    try {
      return new JavaScriptPattern(PatternParser.parse(regex, false), this::countChars)::occursIn;
    } catch (PatternSyntaxException _) {
      try {
        Pattern java = Pattern.compile(regex);
        return text -> java.matcher(new Counted(text)).find();
      } catch (PatternSyntaxException _) {
        return new JavaScriptPattern(PatternParser.parse(regex, true), this::countChars)::occursIn;
      }
    }
  }

  private void countChars(int count) {
    chars += count;
    while (chars >= CHARS_PER_STEP) {
      chars -= CHARS_PER_STEP;
      step(0);
    }
  }

  private final class Counted implements CharSequence {
    private final String text;

    Counted(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      countChars(1);
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int from, int to) {
      return text.subSequence(from, to);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
