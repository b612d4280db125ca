package io.floe.schemas.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.schemas.format.InvalidValue;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the patterns of JSON Schemas match, and how much they may cost.
final class PatternsTest {
  private static boolean matches(String pattern, String text) {
    return new Budget(1_000_000).matches(pattern, text);
  }

  private static void assertTells(String pattern, String matching, String other) {
    assertThat(matches(pattern, matching)).as("%s on %s", pattern, matching).isTrue();
    assertThat(matches(pattern, other)).as("%s on %s", pattern, other).isFalse();
  }

  /// The results are those of Node.js 20, with the flag `u` where it takes the pattern.
  @Test
  void haveJavaScriptsMeaning() {
    assertTells("^[^[\\]]*$", "shelf 4", "shelf [4]");
    assertTells("^[^]$", "\n", "ab");
    assertTells("a[]|b", "b", "a");
    assertTells("^\\s+$", "\u00a0\ufeff\u2028", "\u0085");
    assertTells("^a$", "a", "a\n");
    assertTells("^.$", "\u0085", "\u2028");
    assertTells("^.$", "😀", "😀😀");
    assertTells("^\\d$", "7", "\u0667");
    assertTells("a\\b", "aé", "a_");
    assertTells("\\Ba", "ba", "éa");
    assertTells("^\\v$", "\013", "\n");
    assertTells("^[\\b]\\0\\cj$", "\b\0\n", "b0j");
    assertTells("^\\u{1F600}\\ud83d\\ude00\\u00e9\\x41$", "😀😀éA", "😀éA");
    assertTells("^[a&&b]$", "&", "c");
    assertTells("^\\p{Letter}\\P{Lu}$", "Éé", "éÉ");
    assertTells("^[\\p{Script=Greek}\\p{gc=Nd}]+$", "α7", "a");
    assertTells("^(?=.*\\d)(?!.*x).{3}$", "ab1", "ax1");
    assertTells("(?<=^a+)b", "aaab", "cab");
    assertTells("(?<!a.*)b", "cb", "acb");
    assertTells("(?<=\\1(a))b", "aab", "cab");
    assertTells("^(a|b)\\1$", "bb", "ab");
    assertTells("^(?:(a)|b)\\1c$", "bc", "ac");
    assertTells("^(?:(a)|b)+\\1$", "ab", "aba");
    assertTells("^\\k<x_1>(?<x_1>a+)-\\k<x_1>$", "aa-aa", "aa-a");
    assertTells("^(?=(a+?))\\1b", "ab", "aab");
    assertTells("^(?:a+b?){2,3}$", "aaaab", "ab");
    assertTells("^(?:(?:a|ab)+b?){2}$", "aa", "ab");
    assertTells("^(?:a*)*$", "aa", "ab");
    assertTells("^(?:a?){3}b$", "ab", "aaaab");
    assertTells("^[\\w-.]+\\_$", "a-._", "a,_");
    assertTells("^a{,2}]}$", "a{,2}]}", "aa]}");
    assertTells("^\\i\\101$", "iA", "i101");
  }

  @Test
  void keepJavasMeaningIfTheyHaveItsSyntax() {
    assertTells("(?i)^abc$", "aBC", "abd");
    assertTells("^\\p{Alpha}+$", "abc", "é");
    assertTells("^\\p{IsLatin}\\pL$", "éa", "αa");
    assertTells("\\Aab\\z", "ab", "Aabz");
    assertTells("^a*+b?+a?$", "aab", "c");
    assertTells("^(?>a|ab)c", "ac", "abc");
    assertTells("^\\Qa.\\E\\h\\x{41}\\0101$", "a. AA", "ab AA");
    assertTells("^[a-z&&[^aeiou]]$", "b", "a");
    assertTells("^[[a-c][0-9]]$", "7", "a7]");
    assertTells("^[^]a]$", "b", "]");
  }

  @Test
  void refuseWhatNeitherDialectHas() {
    for (String pattern :
        List.of("(", ")", "[a", "a\\", "*", "a{2,1}", "[b-a]", "\\p{Nothing}", "(?<a>)\\k<b>")) {
      assertThatThrownBy(() -> matches(pattern, ""), pattern)
          .isInstanceOf(InvalidValue.class)
          .hasMessageContaining("is not a regular expression");
    }
  }

  @Test
  void matchLongTexts() {
    String text = "ab".repeat(1 << 19);
    for (String pattern :
        List.of("^(.|\\n)*$", "^(ab|c)*$", "^(?:(?!c).)*?$", "^(?:(a)b\\1?b?)+$")) {
      assertTells(pattern, text, text.substring(0, 20) + "\r");
    }
  }

  @Test
  void decideNestedRepetitionsWithinTheBudget() {
    assertTells("^(\\w+ ?)*$", "some words", "a".repeat(500) + "!");
    assertTells("^(a|aa)+$", "aaa", "a".repeat(100_000) + "!");
  }

  @Test
  void endAtTheLimitsOfTimeAndMemory() {
    for (String pattern : List.of("^(a+)+\\1b", "(?:(?:){99999}){99999}b", "(?=(a*)*b)")) {
      assertThatThrownBy(() -> new Budget(10_000).matches(pattern, "a".repeat(60)), pattern)
          .hasMessageContaining("too complex");
    }
    assertThatThrownBy(() -> new Budget(Long.MAX_VALUE).matches("(?:|){99999999}", ""))
        .hasMessageContaining("for a text of this length");
  }
}
