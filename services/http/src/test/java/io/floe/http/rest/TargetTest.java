package io.floe.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TargetTest {
  @Test
  void splitsBeforeItDecodes() {
    Target target =
        Target.parse("/v1/a%2Fb/c+d/%C3%A9%F0%9F%98%80/?x=1%262+3&flag&&y=a=b?&%EF%BF%BD=%2B");
    assertThat(target.path()).containsExactly("v1", "a/b", "c+d", "é😀", "");
    assertThat(target.query())
        .isEqualTo(
            Map.of(
                "x",
                List.of("1&2 3"),
                "flag",
                List.of(""),
                "y",
                List.of("a=b?"),
                "\uFFFD",
                List.of("+")));
  }

  @Test
  void refusesWhatIsNotPercentEncodedUtf8() {
    // Cut short, not hexadecimal, not UTF-8, overlong, and half of a surrogate pair in both forms.
    for (String text :
        List.of(
            "%",
            "%4",
            "%zz",
            "%-1",
            "%é",
            "%FF",
            "%C3",
            "%EF%BF%BD%FF",
            "\uFFFD",
            "%C0%AF",
            "%ED%A0%80",
            "\ud800")) {
      for (String target : List.of("/" + text, "/?" + text, "/?a=" + text)) {
        assertThatThrownBy(() -> Target.parse(target), "%s", target)
            .isInstanceOf(Problem.class)
            .hasMessageContaining("is not percent-encoded UTF-8");
      }
    }
  }

  @Test
  void refusesAParameterThatIsGivenTwice() {
    assertThatThrownBy(() -> Target.parse("/?dryRun=true&dry%52un=false"))
        .hasMessage("dryRun is given twice");
  }
}
