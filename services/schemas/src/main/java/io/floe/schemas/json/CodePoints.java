package io.floe.schemas.json;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A set of code points in a pattern.
///
/// @param cost the number of simple tests that `test` makes at most
record CodePoints(IntPredicate test, int cost) {
  static final CodePoints DIGIT = of(c -> c >= '0' && c <= '9');
  static final CodePoints WORD = of(CodePoints::isWord);
  static final CodePoints DOT = of(c -> c != '\n' && c != '\r' && c != 0x2028 && c != 0x2029);
  static final CodePoints SPACE =
      of(c -> (c >= '\t' && c <= '\r') || c == 0xFEFF || Character.isSpaceChar(c));

  /// The names of the general categories, in the order of the numbers of [Character#getType(int)].
  private static final String CATEGORY_NAMES =
      """
      Cn,Unassigned Lu,Uppercase_Letter Ll,Lowercase_Letter Lt,Titlecase_Letter Lm,Modifier_Letter
      Lo,Other_Letter Mn,Nonspacing_Mark Me,Enclosing_Mark Mc,Spacing_Mark Nd,Decimal_Number,digit
      Nl,Letter_Number No,Other_Number Zs,Space_Separator Zl,Line_Separator Zp,Paragraph_Separator
      Cc,Control,cntrl Cf,Format Cn Co,Private_Use Cs,Surrogate Pd,Dash_Punctuation
      Ps,Open_Punctuation Pe,Close_Punctuation Pc,Connector_Punctuation Po,Other_Punctuation
      Sm,Math_Symbol Sc,Currency_Symbol Sk,Modifier_Symbol So,Other_Symbol Pi,Initial_Punctuation
      Pf,Final_Punctuation""";

  /// Each name's categories, as bits.
  private static final Map<String, Integer> CATEGORIES = categories();

  static CodePoints of(IntPredicate test) {
    return new CodePoints(test, 1);
  }

  static CodePoints single(int codePoint) {
    return of(c -> c == codePoint);
  }

  /// @param ranges each with its first and last code point, in any order
  static CodePoints ranges(List<int[]> ranges) {
    List<int[]> merged = new ArrayList<>();
    for (int[] range : ranges.stream().sorted(Comparator.comparingInt(each -> each[0])).toList()) {
      if (merged.isEmpty() || range[0] > merged.getLast()[1]) {
        merged.add(new int[] {range[0], range[1] + 1});
      } else {
        merged.getLast()[1] = Math.max(merged.getLast()[1], range[1] + 1);
      }
    }
    // An even index begins a range, and an odd one is just past its end.
    int[] bounds = merged.stream().flatMapToInt(Arrays::stream).toArray();
    return of(
        c -> {
          int index = Arrays.binarySearch(bounds, c);
          return (index >= 0 ? index : -index) % 2 == 0;
        });
  }

  static CodePoints union(List<CodePoints> sets) {
    if (sets.size() == 1) {
      return sets.getFirst();
    }
    IntPredicate[] tests = sets.stream().map(CodePoints::test).toArray(IntPredicate[]::new);
    return new CodePoints(
        c -> {
          for (IntPredicate each : tests) {
            if (each.test(c)) {
              return true;
            }
          }
          return false;
        },
        sets.stream().mapToInt(CodePoints::cost).sum());
  }

  CodePoints complement() {
    return new CodePoints(test.negate(), cost);
  }

  static boolean isWord(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  }

  /// The set of a Unicode property. Null if JavaScript lacks the name, or the JDK lacks the data.
  ///
  /// The aliases `Alpha`, `Lower` and `Upper` are left to Java's dialect, where they mean ASCII.
  static @Nullable CodePoints property(String name) {
    int equals = name.indexOf('=');
    String value = name.substring(equals + 1);
    return switch (name.substring(0, equals + 1)) {
      case "" -> CATEGORIES.containsKey(value) ? category(value) : binary(value);
      case "gc=", "General_Category=" -> category(value);
      case "sc=", "Script=" -> script(value);
      default -> null;
    };
  }

  private static @Nullable CodePoints category(String name) {
    int bits = CATEGORIES.getOrDefault(name, 0);
    return bits == 0 ? null : of(c -> (bits >> Character.getType(c) & 1) == 1);
  }

  private static @Nullable CodePoints script(String name) {
    try {
      Character.UnicodeScript script = Character.UnicodeScript.forName(name);
      return of(c -> Character.UnicodeScript.of(c) == script);
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private static @Nullable CodePoints binary(String name) {
    return switch (name) {
      case "Any" -> of(_ -> true);
      case "ASCII" -> of(c -> c < 0x80);
      case "ASCII_Hex_Digit", "AHex" -> of(c -> c < 0x80 && Character.digit(c, 16) >= 0);
      case "Assigned" -> of(Character::isDefined);
      case "Alphabetic" -> of(Character::isAlphabetic);
      case "Lowercase" -> of(Character::isLowerCase);
      case "Uppercase" -> of(Character::isUpperCase);
      case "Ideographic", "Ideo" -> of(Character::isIdeographic);
      case "White_Space", "space" ->
          of(c -> (c >= '\t' && c <= '\r') || c == 0x85 || Character.isSpaceChar(c));
      case "Emoji" -> of(Character::isEmoji);
      case "Emoji_Component", "EComp" -> of(Character::isEmojiComponent);
      case "Emoji_Modifier", "EMod" -> of(Character::isEmojiModifier);
      case "Emoji_Modifier_Base", "EBase" -> of(Character::isEmojiModifierBase);
      case "Emoji_Presentation", "EPres" -> of(Character::isEmojiPresentation);
      case "Extended_Pictographic", "ExtPict" -> of(Character::isExtendedPictographic);
      default -> null;
    };
  }

  private static Map<String, Integer> categories() {
    Map<String, Integer> bits = new HashMap<>();
    String[] types = CATEGORY_NAMES.split("\\s", -1);
    for (int type = 0; type < types.length; type++) {
      for (String name : (types[type].charAt(0) + "," + types[type]).split(",", -1)) {
        bits.merge(name, 1 << type, (a, b) -> a | b);
      }
    }
    bits.put(
        "LC",
        1 << Character.UPPERCASE_LETTER
            | 1 << Character.LOWERCASE_LETTER
            | 1 << Character.TITLECASE_LETTER);
    for (String alias :
        "L=Letter LC=Cased_Letter M=Mark M=Combining_Mark N=Number P=Punctuation P=punct S=Symbol Z=Separator C=Other"
            .split(" ", -1)) {
      String[] names = alias.split("=", -1);
      bits.put(names[1], bits.getOrDefault(names[0], 0));
    }
    return Map.copyOf(bits);
  }
}
