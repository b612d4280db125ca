package io.floe.distribution;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import io.floe.distribution.Library.Work;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The file `libraries.conf`, which says whose each jar is and under which licence.
final class LibraryCatalog {
  private static final Pattern JAR_NAME = Pattern.compile("(.+?)-(\\d.*)\\.jar");

  private final Path file;
  private final List<? extends Config> entries;

  LibraryCatalog(Path directory) {
    file = directory.resolve("libraries.conf");
    entries =
        ConfigFactory.parseFile(file.toFile(), ConfigParseOptions.defaults().setAllowMissing(false))
            .getConfigList("libraries");
  }

  /// Identifies a jar that has its Maven name, `ARTIFACT-VERSION.jar`.
  ///
  /// @throws IllegalArgumentException if no entry covers it
  Library identify(Path jar) {
    Matcher name = JAR_NAME.matcher(String.valueOf(jar.getFileName()));
    if (name.matches()) {
      for (Config entry : entries) {
        if (name.group(1).matches(entry.getString("artifacts"))) {
          return new Library(
              jar,
              entry.getString("group"),
              name.group(2),
              work(name.group(1), entry),
              text(entry, "source"),
              bundles(entry));
        }
      }
    }
    throw new IllegalArgumentException(
        "the licence of " + jar.getFileName() + " is unknown: add an entry to " + file);
  }

  private static List<Work> bundles(Config entry) {
    return entry.hasPath("bundles")
        ? entry.getConfigList("bundles").stream()
            .map(bundle -> work(bundle.getString("name"), bundle))
            .toList()
        : List.of();
  }

  private static Work work(String name, Config entry) {
    return new Work(name, entry.getString("license"), text(entry, "copyright"));
  }

  private static String text(Config entry, String key) {
    return entry.hasPath(key) ? entry.getString(key) : "";
  }
}
