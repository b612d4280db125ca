package io.floe.http.listener;

import com.typesafe.config.Config;
import io.floe.http.rest.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The names that a request's `Host` header may have.
///
/// A web site can point its own name at this listener (DNS rebinding), and the browser then lets it
/// read and send anything. Only the name in `Host` shows that. An IP address cannot be rebound. The
/// port is not compared, because tunnels and proxies change it.
public final class AllowedHosts {
  private static final Pattern IP_ADDRESS = Pattern.compile("\\[.*]|\\d+(\\.\\d+){3}");
  private static final Pattern ENTRY = Pattern.compile("\\*|(\\*\\.)?[\\w-]+(\\.[\\w-]+)*\\.?");

  private final List<String> patterns = new ArrayList<>(List.of("localhost", "*.localhost"));

  private AllowedHosts() {}

  /// Reads `allowed-hosts`. Adds what is wrong to `mistakes`, each beginning with that key.
  ///
  /// @param ownNames also allowed; each may have a port
  public static AllowedHosts read(Config section, List<String> ownNames, List<String> mistakes) {
    AllowedHosts hosts = new AllowedHosts();
    for (String name : ownNames) {
      hosts.patterns.add(normalize(name.replaceFirst(":\\d+$", "")));
    }
    for (String list : section.getStringList("allowed-hosts")) {
      for (String entry : list.strip().split("\\s*,\\s*", -1)) {
        if (ENTRY.matcher(entry).matches()) {
          hosts.patterns.add(normalize(entry));
        } else if (!entry.isEmpty()) {
          mistakes.add(
              "allowed-hosts has '%s', must have names without scheme or port, *.DOMAIN or *"
                  .formatted(entry));
        }
      }
    }
    return hosts;
  }

  private static String normalize(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }

  /// @param host without the port; an IPv6 address has brackets
  /// @param certified the names in the listener's certificate, which are allowed too
  void check(String host, Supplier<List<String>> certified) {
    String name = normalize(host);
    if (!IP_ADDRESS.matcher(name).matches()
        && patterns.stream().noneMatch(pattern -> matches(pattern, name))
        && certified.get().stream().noneMatch(pattern -> matches(normalize(pattern), name))) {
      throw new Problem(
          403,
          "host-not-allowed",
          "the Host %s is not a name of this node; add it to floe.http.allowed-hosts"
              .formatted(Problem.quote(host)));
    }
  }

  private static boolean matches(String pattern, String name) {
    return pattern.startsWith("*") ? name.endsWith(pattern.substring(1)) : name.equals(pattern);
  }
}
