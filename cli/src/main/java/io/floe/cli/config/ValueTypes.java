package io.floe.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.floe.model.SettingText;
import io.floe.model.units.Durations;
import io.floe.security.settings.PrincipalList;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Checks a value against the type that its default has.
final class ValueTypes {
  static final ConfigRenderOptions ONE_LINE = ConfigRenderOptions.concise();

  private static final Pattern BOOLEAN = Pattern.compile("true|false|on|off|yes|no");
  private static final Pattern WHOLE_NUMBER = Pattern.compile("[+-]?\\d+");
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");
  private static final Pattern DURATION = Pattern.compile("\\d+ ?(ms|s|m|h|d)");
  private static final Pattern SIZE = Pattern.compile("\\d+ ?[KMG]iB");
  private static final int SHOWN_LENGTH_MAX = 80;

  private ValueTypes() {}

  /// The value as the library reads it: a boolean in lower case, and text with commas as a list.
  ///
  /// @throws IllegalArgumentException if it has another type than the default
  static ConfigValue convert(String key, ConfigValue value, ConfigValue byDefault) {
    if (value.valueType() == ConfigValueType.NULL) {
      throw new IllegalArgumentException("null is no value; leave the key out for its default");
    }
    if (key.equals(PrincipalList.SUPER_USERS) && isScalar(value)) {
      // A principal can have commas.
      return ConfigValueFactory.fromIterable(PrincipalList.split(text(value)));
    }
    if (byDefault instanceof ConfigList) {
      return list(value);
    }
    if (!isScalar(value)) {
      throw wrong(value, "a single value");
    }
    String text = text(value);
    String example = text(byDefault);
    Config one = value.atKey("it");
    if (BOOLEAN.matcher(example).matches()) {
      require(isBoolean(text), value, "true or false");
      return ConfigValueFactory.fromAnyRef(lowerCase(value).atKey("it").getBoolean("it"));
    } else if (DURATION.matcher(example).matches()) {
      require(reads(() -> one.getDuration("it")), value, "a duration, such as " + example);
    } else if (SIZE.matcher(example).matches()) {
      require(reads(() -> one.getBytes("it")), value, "a size, such as " + example);
    } else if (WHOLE_NUMBER.matcher(example).matches()) {
      // The default of a size can be a plain number. The module that reads the key knows which it
      // is.
      boolean isSize = text.matches(".*[a-zA-Z]") && reads(() -> one.getBytes("it"));
      require(isSize || NUMBER.matcher(text).matches(), value, "a whole number");
    }
    return value;
  }

  /// A warning if a count has a fraction, which the library drops.
  static Optional<String> fraction(ConfigValue value, ConfigValue byDefault) {
    String text = text(value);
    if (!WHOLE_NUMBER.matcher(text(byDefault)).matches() || !NUMBER.matcher(text).matches()) {
      return Optional.empty();
    }
    double number = Double.parseDouble(text);
    return number == Math.rint(number)
        ? Optional.empty()
        : Optional.of(text + " is not a whole number, so it means " + (long) number);
  }

  /// A warning if a plain number, read as milliseconds, is less than a tenth of a default of a
  /// second or more.
  static Optional<String> missingUnit(ConfigValue value, ConfigValue byDefault) {
    String text = text(value);
    long defaultMillis = Durations.parseMillis(text(byDefault)).orElse(0);
    if (defaultMillis < 1_000
        || !text.matches("[1-9]\\d{0,17}")
        || Long.parseLong(text) >= defaultMillis / 10) {
      return Optional.empty();
    }
    return Optional.of(
        "%s has no unit, so it means %s (the default is %s)"
            .formatted(text, Durations.describe(Long.parseLong(text)), text(byDefault)));
  }

  /// Whether a value means the same as the default, as `60 s` and `1m` do.
  static boolean isSame(ConfigValue value, ConfigValue byDefault) {
    String example = text(byDefault);
    Config one = value.atKey("it");
    Config other = byDefault.atKey("it");
    if (DURATION.matcher(example).matches()) {
      return one.getDuration("it").equals(other.getDuration("it"));
    } else if (SIZE.matcher(example).matches()) {
      return one.getBytes("it").equals(other.getBytes("it"));
    } else if (BOOLEAN.matcher(example).matches()) {
      return one.getBoolean("it") == other.getBoolean("it");
    }
    return text(value).equals(example);
  }

  /// A scalar as it was written, without quotes; anything else as JSON.
  static String text(ConfigValue value) {
    return isScalar(value) ? value.atKey("it").getString("it") : value.render(ONE_LINE);
  }

  static ConfigValue list(ConfigValue value) {
    if (isScalar(value)) {
      return ConfigValueFactory.fromIterable(
          Arrays.stream(text(value).split(",", -1))
              .map(String::strip)
              .map(SettingText::plainUnlessFile)
              .filter(each -> !each.isEmpty())
              .toList());
    }
    require(
        value instanceof ConfigList list && list.stream().allMatch(ValueTypes::isScalar),
        value,
        "a list of texts");
    return value;
  }

  private static boolean isScalar(ConfigValue value) {
    return !(value instanceof ConfigList
        || value instanceof ConfigObject
        || value.valueType() == ConfigValueType.NULL);
  }

  static boolean isBoolean(String text) {
    return BOOLEAN.matcher(text.toLowerCase(Locale.ROOT)).matches();
  }

  /// The library reads a boolean in lower case only.
  static ConfigValue lowerCase(ConfigValue value) {
    return ConfigValueFactory.fromAnyRef(text(value).toLowerCase(Locale.ROOT));
  }

  private static boolean reads(Runnable read) {
    try {
      read.run();
      return true;
    } catch (ConfigException | IllegalArgumentException e) {
      return false;
    }
  }

  private static void require(boolean isRight, ConfigValue value, String expected) {
    if (!isRight) {
      throw wrong(value, expected);
    }
  }

  private static IllegalArgumentException wrong(ConfigValue value, String expected) {
    String text = text(value);
    String shown =
        text.length() > SHOWN_LENGTH_MAX ? text.substring(0, SHOWN_LENGTH_MAX) + "..." : text;
    return new IllegalArgumentException("'" + shown + "' is not " + expected);
  }
}
