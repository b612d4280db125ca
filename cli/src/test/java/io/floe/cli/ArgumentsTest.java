package io.floe.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class ArgumentsTest {
  /// What becomes of arguments that are typed in one encoding and decoded by the JVM in another.
  private static String[] restore(Charset typedIn, Charset locale, String... typed) {
    String[] decoded =
        Arrays.stream(typed)
            .map(argument -> new String(argument.getBytes(typedIn), locale))
            .toArray(String[]::new);
    String commandLine = "java\0Floe\0" + String.join("\0", typed) + "\0";
    return Arguments.restore(decoded, commandLine.getBytes(typedIn), locale);
  }

  @Test
  void restoresUtf8InAnAsciiLocale() {
    assertThat(restore(UTF_8, US_ASCII, "", "city=Köln", "", "→"))
        .containsExactly("", "city=Köln", "", "→");
  }

  @Test
  void keepsWhatTheLocaleDecodes() {
    assertThat(restore(ISO_8859_1, ISO_8859_1, "Köln")).containsExactly("Köln");
    assertThat(restore(UTF_8, UTF_8, "K\ufffdln")).containsExactly("K\ufffdln");
  }

  @Test
  void refusesInvalidUtf8AndShowsTheBytes() {
    for (Charset locale : new Charset[] {US_ASCII, UTF_8}) {
      assertThatThrownBy(() -> restore(ISO_8859_1, locale, "-g", "Köln"))
          .hasMessageContaining("'K\\xf6ln' is not valid UTF-8");
    }
  }

  @Test
  void refusesWhenTheBytesAreNotKnown() {
    for (String commandLine : new String[] {"", "java\0@options\0"}) {
      assertThatThrownBy(
              () ->
                  Arguments.restore(
                      new String[] {"K\ufffdln"}, commandLine.getBytes(UTF_8), US_ASCII))
          .hasMessageContaining("is not valid US-ASCII");
    }
  }
}
