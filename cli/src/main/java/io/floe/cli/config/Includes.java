package io.floe.cli.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.net.URL;

/// HOCON's `include`, for local files only. The library's own would fetch URLs, and would read a
/// file without the limits and the decoding of [ConfigText].
final class Includes
    implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
  /// Reads an included file.
  @FunctionalInterface
  interface Reader {
    ConfigObject read(String name, boolean isRequired);
  }

  private final Reader reader;

  private Includes(Reader reader) {
    this.reader = reader;
  }

  static ConfigParseOptions readBy(Reader reader) {
    return ConfigParseOptions.defaults().setIncluder(new Includes(reader));
  }

  /// For text that is not a file.
  static ConfigParseOptions refused() {
    return readBy(
        (name, isRequired) -> {
          throw new ConfigException.Generic("only a configuration file can include another");
        });
  }

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return this;
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String name) {
    if (name.matches("(?s)[a-zA-Z][a-zA-Z0-9+.-]*:/.*")) {
      throw notAFile("a URL");
    }
    return reader.read(name, !context.parseOptions().getAllowMissing());
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File file) {
    return include(context, file.getPath());
  }

  @Override
  public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
    throw notAFile("a URL");
  }

  @Override
  public ConfigObject includeResources(ConfigIncludeContext context, String name) {
    throw notAFile("a class path resource");
  }

  private static ConfigException notAFile(String what) {
    return new ConfigException.Generic("cannot include " + what + "; only local files are read");
  }
}
