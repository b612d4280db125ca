package io.floe.schemas.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/// Parses a JavaScript pattern as with the flag `u`, so that a character is a code point.
///
/// It also takes what JavaScript allows only without that flag, such as `\_` and `[\w-.]`. Some of
/// those forms mean something else in Java, such as `\A` and `[a[b]]`, and need `isLenient`.
///
/// Errors: [PatternSyntaxException]. Source: ECMA-262, "Patterns" and annex B.1.2.
final class PatternParser {
  static final int UNBOUNDED = Integer.MAX_VALUE;

  /// Parsing, compiling and lookarounds recurse once for each level of groups.
  private static final int DEPTH_MAX = 100;

  private static final Pattern COUNTS = Pattern.compile("\\{([0-9]+)(,([0-9]*))?}");
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]*");
  private static final Pattern NAME = Pattern.compile("<([\\p{L}_$][\\p{L}\\p{M}\\p{N}_$]*)>");
  private static final Pattern PROPERTY = Pattern.compile("[pP]\\{([\\w=]+)}");
  private static final Pattern CONTROL = Pattern.compile("c[a-zA-Z]");
  private static final Pattern OCTAL = Pattern.compile("[0-3][0-7]{0,2}|[4-7][0-7]?");
  private static final Pattern SURROGATES =
      Pattern.compile("u([dD][89abAB]\\p{XDigit}{2})\\\\u([dD][c-fC-F]\\p{XDigit}{2})");
  private static final Pattern HEX =
      Pattern.compile("x(\\p{XDigit}{2})|u(\\p{XDigit}{4})|u\\{0*(\\p{XDigit}{1,6})}");

  sealed interface Term {}

  record One(CodePoints set) implements Term {}

  record Sequence(List<Term> terms) implements Term {}

  record Choice(List<Term> options) implements Term {}

  record Group(int number, Term body) implements Term {}

  record Reference(int group) implements Term {}

  record Look(Term body, boolean isBehind, boolean isNegative) implements Term {}

  /// The body has the groups from `firstGroup` up to, but not including, `endGroup`.
  record Repeat(Term body, int min, int max, boolean isGreedy, int firstGroup, int endGroup)
      implements Term {}

  enum Anchor implements Term {
    START,
    END,
    BOUNDARY,
    NO_BOUNDARY
  }

  private final String source;
  private final boolean isLenient;
  private final Map<String, Integer> names = new HashMap<>();

  /// What [#take(Pattern)] found last.
  private final Matcher token;

  private int groupCount;
  private boolean hasReferences;
  private int nextGroup = 1;
  private int at;

  /// Whether Java would read on past the end of one of the classes so far.
  private boolean hasOpenJavaClass;

  private PatternParser(String source, boolean isLenient) {
    this.source = source;
    this.isLenient = isLenient;
    token = NAME.matcher(source);
  }

  /// The result has groups only if the pattern may have a back reference.
  static Term parse(String source, boolean isLenient) {
    PatternParser parser = new PatternParser(source, isLenient);
    parser.findGroups();
    Term term = parser.choice(0);
    parser.require(parser.at == source.length(), "a ) closes no group");
    return term;
  }

  /// A reference may precede its group.
  private void findGroups() {
    boolean isInClass = false;
    while (at < source.length()) {
      char c = source.charAt(at++);
      if (c == '\\') {
        hasReferences |= isAtOneOf("123456789k");
        at++;
      } else if (c == '[' || c == ']') {
        isInClass = c == '[';
      } else if (c == '(' && !isInClass) {
        if (!take("?")) {
          groupCount++;
        } else if (take(NAME)) {
          require(names.put(token.group(1), ++groupCount) == null, "two groups have one name");
        }
      }
    }
    at = 0;
  }

  private Term choice(int depth) {
    require(depth <= DEPTH_MAX, "groups are nested too deeply");
    List<Term> options = new ArrayList<>();
    do {
      List<Term> terms = new ArrayList<>();
      while (at < source.length() && !isAtOneOf("|)")) {
        terms.add(term(depth));
      }
      options.add(terms.size() == 1 ? terms.getFirst() : new Sequence(terms));
    } while (take("|"));
    if (options.stream().allMatch(One.class::isInstance)) {
      // A repeated set needs no memory for each character.
      return new One(CodePoints.union(options.stream().map(one -> ((One) one).set()).toList()));
    }
    return options.size() == 1 ? options.getFirst() : new Choice(options);
  }

  private Term term(int depth) {
    if (take("^")) {
      return Anchor.START;
    } else if (take("$")) {
      return Anchor.END;
    } else if (take("\\b")) {
      return Anchor.BOUNDARY;
    } else if (take("\\B")) {
      return Anchor.NO_BOUNDARY;
    }
    int firstGroup = nextGroup;
    Term atom = atom(depth);
    int min;
    int max;
    if (isAtOneOf("*+?")) {
      char sign = source.charAt(at++);
      min = sign == '+' ? 1 : 0;
      max = sign == '?' ? 1 : UNBOUNDED;
    } else if (isAtOneOf("{") && take(COUNTS)) {
      min = number(token.group(1));
      max = token.group(2) == null ? min : number(token.group(3));
      require(min <= max, "a repetition's counts are out of order");
    } else {
      return atom;
    }
    return new Repeat(
        atom, min, max, !take("?"), firstGroup, hasReferences ? nextGroup : firstGroup);
  }

  private static int number(String digits) {
    long value = digits.isEmpty() ? UNBOUNDED : 0;
    for (int i = 0; i < digits.length(); i++) {
      value = Math.min(UNBOUNDED, value * 10 + (digits.charAt(i) - '0'));
    }
    return (int) value;
  }

  private Term atom(int depth) {
    require(!isAtOneOf("*+?") && !(isAtOneOf("{") && take(COUNTS)), "nothing can be repeated");
    int c = next();
    require(c != ']' || !hasOpenJavaClass || isLenient, "a class is nested");
    return switch (c) {
      case '.' -> new One(CodePoints.DOT);
      case '[' -> new One(characterClass());
      case '(' -> group(depth + 1);
      case '\\' -> escape();
      default -> new One(CodePoints.single(c));
    };
  }

  private Term group(int depth) {
    Term term;
    if (take("?:")) {
      term = choice(depth);
    } else if (take("?=") || take("?!") || take("?<=") || take("?<!")) {
      boolean isBehind = source.charAt(at - 2) == '<';
      boolean isNegative = source.charAt(at - 1) == '!';
      term = new Look(choice(depth), isBehind, isNegative);
    } else {
      require(!take("?") || take(NAME), "a group is of an unknown kind");
      int number = nextGroup++;
      term = hasReferences ? new Group(number, choice(depth)) : choice(depth);
    }
    require(take(")"), "a group is not closed");
    return term;
  }

  private Term escape() {
    int start = at;
    if (take(NUMBER) && number(token.group()) <= groupCount) {
      return new Reference(number(token.group()));
    }
    at = start;
    if (!names.isEmpty() && take("k")) {
      int group = take(NAME) ? names.getOrDefault(token.group(1), 0) : 0;
      require(group > 0, "a reference names no group");
      return new Reference(group);
    }
    CodePoints set = escapedSet();
    return new One(set == null ? CodePoints.single(escapedCharacter()) : set);
  }

  private CodePoints characterClass() {
    boolean isNegated = take("^");
    hasOpenJavaClass |= isAtOneOf("]");
    List<CodePoints> sets = new ArrayList<>();
    List<int[]> ranges = new ArrayList<>();
    while (!take("]")) {
      int first = member(sets);
      if (isAtOneOf("-") && !source.startsWith("-]", at)) {
        at++;
        int last = member(sets);
        if (first >= 0 && last >= 0) {
          require(first <= last, "a range is out of order");
          ranges.add(new int[] {first, last});
          continue;
        }
        // Beside a set, the hyphen stands for itself.
        ranges.add(new int[] {'-', '-'});
        first = Math.max(first, last);
      }
      if (first >= 0) {
        ranges.add(new int[] {first, first});
      }
    }
    if (!ranges.isEmpty() || sets.isEmpty()) {
      sets.addFirst(CodePoints.ranges(ranges));
    }
    CodePoints all = CodePoints.union(sets);
    return isNegated ? all.complement() : all;
  }

  /// Returns the next character of a class, or adds the next set and returns -1.
  private int member(List<CodePoints> sets) {
    int c = next();
    hasOpenJavaClass |= c == '[';
    if (c != '\\') {
      return c;
    }
    CodePoints set = escapedSet();
    if (set == null) {
      return take("b") ? '\b' : escapedCharacter();
    }
    sets.add(set);
    return -1;
  }

  private @Nullable CodePoints escapedSet() {
    if (!isAtOneOf("dDsSwWpP")) {
      return null;
    }
    char letter = source.charAt(at);
    CodePoints set;
    if (take(PROPERTY)) {
      set = CodePoints.property(token.group(1));
      require(set != null, "a Unicode property is unknown or not supported");
    } else if (isAtOneOf("pP")) {
      return null;
    } else {
      set =
          isAtOneOf("dD") ? CodePoints.DIGIT : isAtOneOf("sS") ? CodePoints.SPACE : CodePoints.WORD;
      at++;
    }
    return set != null && Character.isUpperCase(letter) ? set.complement() : set;
  }

  private int escapedCharacter() {
    if (isAtOneOf("tnvfr")) {
      return '\t' + "tnvfr".indexOf(next());
    } else if (take(CONTROL)) {
      return source.charAt(at - 1) % 32;
    } else if (take(SURROGATES)) {
      return Character.toCodePoint(
          (char) HexFormat.fromHexDigits(token.group(1)),
          (char) HexFormat.fromHexDigits(token.group(2)));
    } else if (take(HEX)) {
      int group = token.group(1) != null ? 1 : token.group(2) != null ? 2 : 3;
      int c = HexFormat.fromHexDigits(token.group(group));
      require(c <= Character.MAX_CODE_POINT, "a code point is too large");
      return c;
    } else if (take(OCTAL)) {
      require(isLenient || token.group().equals("0"), "an escape is octal");
      return Integer.parseInt(token.group(), 8);
    }
    int c = next();
    require(c == '_' || !CodePoints.isWord(c) || (isLenient && c != 'c'), "an escape is unknown");
    return c;
  }

  private int next() {
    require(at < source.length(), "it ends within a class or an escape");
    int c = source.codePointAt(at);
    at += Character.charCount(c);
    return c;
  }

  private boolean isAtOneOf(String characters) {
    return at < source.length() && characters.indexOf(source.charAt(at)) >= 0;
  }

  private boolean take(String text) {
    boolean isThere = source.startsWith(text, at);
    at += isThere ? text.length() : 0;
    return isThere;
  }

  private boolean take(Pattern form) {
    boolean isThere = token.usePattern(form).region(at, source.length()).lookingAt();
    at = isThere ? token.end() : at;
    return isThere;
  }

  private void require(boolean isRight, String problem) {
    if (!isRight) {
      throw new PatternSyntaxException(problem, source, at);
    }
  }
}
