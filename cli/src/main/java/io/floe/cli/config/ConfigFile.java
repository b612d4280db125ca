package io.floe.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.floe.cli.config.Setting.Source;
import io.floe.model.SettingText;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A configuration file and the files that it includes, as settings that know their file and line.
///
/// Errors: a file that cannot be read or parsed ends the reading with an
/// [InvalidConfigurationException].
final class ConfigFile {
  private static final int FILES_MAX = 100;
  private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{\\??([^}]+)}");
  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"");
  private static final Pattern ADDRESS = Pattern.compile("[=\\[,:].*[\\w\\]}]:\\d");
  private static final Pattern URL = Pattern.compile("^[^#/]*[=:]\\s*\\w+://");
  private static final Pattern PATH_KEY =
      Pattern.compile("floe\\..*([.-]dirs?|[.-]directory|-file)");
  private static final Pattern WRONG_QUOTES = Pattern.compile("(?s)['\u2018\u201c\u201e].*");

  private final Path main;
  private final Findings findings;
  private final Deque<Path> open = new ArrayDeque<>();

  /// The files by their description in a `ConfigOrigin`.
  private final Map<String, Path> files = new LinkedHashMap<>();

  private int filesRead;

  private record Leaf(String key, ConfigValue written) {}

  private ConfigFile(Path main, Findings findings) {
    this.main = main;
    this.findings = findings;
  }

  /// The settings of a file, in the order of its lines.
  ///
  /// @param above what overrides the file. A substitution sees the value that is in force.
  static List<Setting> read(
      Path file,
      Config above,
      KnownKeys known,
      Map<String, String> environment,
      Findings findings) {
    try {
      return new ConfigFile(file, findings).settings(above, known.defaults(), environment);
    } catch (ConfigException e) {
      String where = e.origin() == null ? file.toString() : place(e.origin());
      throw new InvalidConfigurationException(where + ": " + withoutOrigin(e));
    } catch (StackOverflowError e) {
      throw new InvalidConfigurationException(file + ": is nested too deeply");
    }
  }

  private List<Setting> settings(Config above, Config defaults, Map<String, String> environment) {
    Config written = parse(main);
    if (written.root().isEmpty()) {
      findings.warning(main + ": the file sets nothing");
    }
    ConfigResolveOptions options =
        ConfigResolveOptions.noSystem().appendResolver(new Variables(environment));
    Config others = above.withFallback(defaults);
    Config inForce = above.withFallback(written).withFallback(defaults).resolve(options);
    // A value that is overridden is checked too.
    Config own = written.withFallback(others).resolve(options);
    Set<String> substituted = substitutedPaths(written);

    List<Leaf> leaves = new ArrayList<>();
    collect("", written.root(), leaves);
    leaves.sort(
        Comparator.comparing((Leaf leaf) -> fileOf(leaf.written().origin()))
            .thenComparingInt(leaf -> leaf.written().origin().lineNumber()));
    List<Setting> all = new ArrayList<>();
    for (Leaf leaf : leaves) {
      ConfigOrigin origin = leaf.written().origin();
      ConfigValue value = valueAt(own, leaf.key());
      if (value == null) {
        continue;
      }
      for (Setting setting : new Setting(leaf.key(), value, Source.FILE, place(origin)).leaves()) {
        String key = setting.key();
        if (isFrom(others, setting) || isVariable(key, substituted)) {
          continue;
        }
        ConfigValue used = above.hasPathOrNull(key) ? null : valueAt(inForce, key);
        all.add(withPathResolved(used == null ? setting : setting.withValue(used), origin));
      }
    }
    all.forEach(this::refuseShellSyntax);
    return all;
  }

  private Config parse(Path file) {
    Path normal = file.toAbsolutePath().normalize();
    if (open.contains(normal)) {
      throw new InvalidConfigurationException(file + ": includes itself");
    }
    if (++filesRead > FILES_MAX) {
      throw new InvalidConfigurationException(
          main + ": includes more than " + FILES_MAX + " files");
    }
    String text = ConfigText.read(file);
    files.put(file.toString(), file);
    open.push(normal);
    try {
      return ConfigFactory.parseString(
          text,
          Includes.readBy((name, isRequired) -> include(file, name, isRequired))
              .setOriginDescription(file.toString()));
    } catch (ConfigException e) {
      int line = e.origin() == null ? 0 : e.origin().lineNumber();
      String source = text.lines().skip(Math.max(0, line - 1)).findFirst().orElse("");
      throw new InvalidConfigurationException(
          file + (line > 0 ? ":" + line : "") + ": " + syntaxProblem(e, line > 0 ? source : ""));
    } finally {
      open.pop();
    }
  }

  private ConfigObject include(Path from, String name, boolean isRequired) {
    Path file;
    try {
      file = from.resolveSibling(name);
      if (Files.notExists(file) && Files.exists(from.resolveSibling(name + ".conf"))) {
        file = from.resolveSibling(name + ".conf");
      }
    } catch (InvalidPathException e) {
      throw new InvalidConfigurationException(from + ": cannot include " + e.getMessage());
    }
    if (!isRequired && Files.notExists(file)) {
      findings.warning(from + ": the included file " + file + " does not exist");
      return ConfigFactory.empty().root();
    }
    return parse(file).root();
  }

  /// The parser's message, or a better one for an address without quotes.
  static String syntaxProblem(ConfigException e, String source) {
    String bare = QUOTED.matcher(source).replaceAll("q").replaceFirst("(#|//).*", "");
    if (e instanceof ConfigException.Parse
        && URL.matcher(QUOTED.matcher(source).replaceAll("q")).find()) {
      return "a URL needs double quotes, as in \"s3://bucket/prefix\"";
    }
    if (e instanceof ConfigException.Parse && ADDRESS.matcher(bare).find()) {
      return "an address needs double quotes, as in \"10.0.0.1:9092\"";
    }
    if (withoutOrigin(e).matches("(?i)expecting (a close paren|close brace).*end of file")) {
      return "the file ends before a { is closed";
    }
    // The advice in brackets is about other file formats, which are not read.
    return withoutOrigin(e).replaceFirst("(?s), or you may be able to rename the file.*", ")");
  }

  private static String withoutOrigin(ConfigException e) {
    String message = String.valueOf(e.getMessage());
    String origin = e.origin() == null ? "" : e.origin().description() + ": ";
    return message.startsWith(origin) ? message.substring(origin.length()).strip() : message;
  }

  /// Walks the unresolved tree, because a substituted value has the origin of its source.
  private static void collect(String key, ConfigValue value, List<Leaf> leaves) {
    Set<String> names = Set.of();
    try {
      names = value instanceof ConfigObject section ? section.keySet() : names;
    } catch (ConfigException.NotResolved e) {
      // A section that is merged with a substitution has only one origin.
    }
    for (String name : names) {
      ConfigValue child = Objects.requireNonNull(((ConfigObject) value).get(name));
      collect(Setting.child(key, name), child, leaves);
    }
    if (names.isEmpty() && !key.isEmpty()) {
      leaves.add(new Leaf(key, value));
    }
  }

  private static @Nullable ConfigValue valueAt(Config config, String key) {
    if (!config.hasPathOrNull(key)) {
      return null;
    }
    return config.getIsNull(key) ? ConfigValueFactory.fromAnyRef(null) : config.getValue(key);
  }

  /// Whether another source shows through, as it does below `${?UNSET}` or an empty section.
  private static boolean isFrom(Config others, Setting setting) {
    ConfigValue other = valueAt(others, setting.key());
    return other != null
        && other.equals(setting.value())
        && other.origin().equals(setting.value().origin());
  }

  private static Set<String> substitutedPaths(Config written) {
    return SUBSTITUTION
        .matcher(written.root().render(ConfigRenderOptions.concise()))
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toSet());
  }

  /// Whether the key exists only for substitutions, as `host` does for `${host}`.
  private static boolean isVariable(String key, Set<String> substituted) {
    return !key.matches("(floe|pekko)(\\..*)?")
        && substituted.stream().anyMatch(path -> key.equals(path) || key.startsWith(path + "."));
  }

  /// A relative path starts at the file that sets it, so that the working directory does not count.
  private Setting withPathResolved(Setting setting, ConfigOrigin origin) {
    if (!PATH_KEY.matcher(setting.key()).matches()) {
      return setting;
    }
    if (setting.key().endsWith("dirs")) {
      List<String> paths = directories(setting);
      return paths.isEmpty()
          ? setting
          : setting.withValue(
              ConfigValueFactory.fromIterable(
                  paths.stream().map(path -> resolved(path, setting, origin)).toList()));
    }
    Object value = setting.value().unwrapped();
    return value instanceof String || value instanceof Number
        ? setting.withValue(
            ConfigValueFactory.fromAnyRef(
                resolved(ValueTypes.text(setting.value()), setting, origin)))
        : setting;
  }

  /// The entries of a list of directories; none if the value has another type.
  private static List<String> directories(Setting setting) {
    try {
      return setting.value().unwrapped() == null
          ? List.of()
          : ValueTypes.list(setting.value()).atKey("it").getStringList("it");
    } catch (IllegalArgumentException | ConfigException reportedWithTheOtherTypes) {
      return List.of();
    }
  }

  private String resolved(String path, Setting setting, ConfigOrigin origin) {
    if (path.isBlank() || path.startsWith("~") || WRONG_QUOTES.matcher(path).matches()) {
      return path;
    }
    try {
      return fileOf(origin).toAbsolutePath().resolveSibling(path).toString();
    } catch (InvalidPathException e) {
      throw new InvalidConfigurationException(setting.label() + ": " + e.getMessage());
    }
  }

  /// HOCON would keep what a shell removes or expands as part of the value.
  private void refuseShellSyntax(Setting setting) {
    Object value = setting.value().unwrapped();
    boolean isPaths = PATH_KEY.matcher(setting.key()).matches();
    if (value instanceof List<?> list && isPaths) {
      list.forEach(
          each -> refuseShellSyntax(setting.withValue(ConfigValueFactory.fromAnyRef(each))));
    } else if (value instanceof String text) {
      if (WRONG_QUOTES.matcher(text).matches()) {
        findings.mistake(setting, "only plain double quotes (\") enclose a value");
      } else if (SUBSTITUTION.matcher(text).find() && setting.key().startsWith(KnownKeys.PREFIX)) {
        findings.mistake(setting, "${...} is not replaced inside quotes; write ${NAME}\"text\"");
      } else if (text.startsWith("~") && isPaths) {
        findings.mistake(setting, "~ is not expanded; write ${HOME}\"/...\"");
      }
    }
  }

  private Path fileOf(ConfigOrigin origin) {
    return files.getOrDefault(origin.withLineNumber(-1).description(), main);
  }

  private static String place(ConfigOrigin origin) {
    return origin.description().replaceFirst(": (\\d+)(-\\d+)?$", ":$1");
  }

  /// Resolves `${NAME}` from the environment when no key has that name.
  private record Variables(Map<String, String> environment) implements ConfigResolver {
    @Override
    public @Nullable ConfigValue lookup(String path) {
      // In an included file, the path begins with the section of the include.
      String value = environment.get(path.substring(path.lastIndexOf('.') + 1));
      return value == null
          ? null
          : ConfigValueFactory.fromAnyRef(SettingText.plainUnlessFile(value));
    }

    @Override
    public ConfigResolver withFallback(ConfigResolver fallback) {
      return this;
    }
  }
}
