package io.floe.model.units;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sizes as people write them. As in GNU tools and in a node's configuration, `GB` is 10^9 bytes,
/// while `GiB` and `G` are 2^30. Case does not matter.
public final class Sizes {
  private static final String PREFIXES = "kmgtp";
  private static final Pattern SIZE =
      Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*(?:b|bytes?|([" + PREFIXES + "])(b|i|ib)?)");

  private Sizes() {}

  /// The size for a person, such as `512 B` or `1.5 GiB`.
  public static String describe(long bytes) {
    int power = 0;
    double scaled = (double) bytes;
    while (scaled >= 1023.95 && power < PREFIXES.length()) {
      scaled /= 1024;
      power++;
    }
    return power == 0
        ? bytes + " B"
        : String.format(
            Locale.ROOT, "%.1f %ciB", scaled, Character.toUpperCase(PREFIXES.charAt(power - 1)));
  }

  /// The size in bytes, rounded up. Empty if the text is not a size with a unit, or overflows.
  public static OptionalLong parseBytes(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    int power = size.group(2) == null ? 0 : PREFIXES.indexOf(size.group(2)) + 1;
    BigDecimal unit = BigDecimal.valueOf("b".equals(size.group(3)) ? 1000 : 1024).pow(power);
    BigDecimal bytes = new BigDecimal(size.group(1)).multiply(unit);
    try {
      return OptionalLong.of(bytes.setScale(0, RoundingMode.UP).longValueExact());
    } catch (ArithmeticException e) {
      return OptionalLong.empty();
    }
  }
}
