package io.floe.security;

import com.typesafe.config.Config;
import io.floe.api.tls.Pem;
import io.floe.api.tls.TlsFileException;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.model.InvalidSettingsException;
import io.floe.security.authentication.FirstUser;
import io.floe.security.authentication.IssuerKeys;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.tls.NodeCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds all mistakes in the security of a node, those in its files included. It writes nothing and
/// opens no connection.
///
/// Thread-safety: none.
public final class SecurityCheck {
  private static final String TLS = "floe.security.tls";
  private static final String CLUSTER = "floe.security.cluster";
  private static final String OAUTH = "floe.security.oauth";

  private final Config config;
  private final SecuritySettings settings;
  private final List<String> mistakes = new ArrayList<>();

  /// Checks the keys of `floe.security`, each by itself.
  ///
  /// @param config resolved, with the section `floe`
  public SecurityCheck(Config config) {
    this.config = config;
    this.settings = SecuritySettings.read(config, mistakes);
  }

  /// One message for each mistake found so far.
  public List<String> mistakes() {
    return List.copyOf(mistakes);
  }

  /// Warnings about settings that no listener uses. They are no mistakes, because an operator may
  /// put the files in place before the listeners change.
  public List<String> unused() {
    List<String> warnings = new ArrayList<>();
    if (settings.isEnabled()) {
      return warnings;
    }
    if (settings.tls() != null && !ListenerSecurity.anySets(config, "tls", "on", "true", "yes")) {
      warnings.add(
          TLS + " has no effect: set floe.security.enabled, or a listener's security.tls = on");
    }
    if (settings.oauth() != null && !settings.oauth().isUsed()) {
      warnings.add(
          OAUTH
              + " has no effect: set floe.security.enabled, or a listener's"
              + " security.authentication = credentials");
    }
    return warnings;
  }

  /// Checks the files of `floe.security`, and that a secured node secures its traffic with others.
  public SecurityCheck node() {
    if (settings.isEnabled()) {
      trafficBetweenNodes();
    }
    List<X509Certificate> clientAuthorities = new ArrayList<>();
    TlsFiles tls = settings.tls();
    if (tls != null) {
      keyPair(TLS, tls);
      clientAuthorities.addAll(authorities(TLS + ".client-ca-file", tls.authorities()));
    }
    TlsFiles cluster = settings.cluster();
    if (cluster != null) {
      boolean hasKeyPair = keyPair(CLUSTER, cluster);
      if (!authorities(CLUSTER + ".ca-file", cluster.authorities()).isEmpty()) {
        file(
            CLUSTER + ".ca-file",
            () -> NodeCertificates.requireSeparate(cluster, clientAuthorities));
        if (hasKeyPair) {
          file(CLUSTER + ".certificate-file", () -> NodeCertificates.load(cluster));
        }
      }
    }
    Path audit = settings.audit().directory();
    if (settings.audit().isEnabled() && audit != null && !isWritable(audit.toAbsolutePath())) {
      mistakes.add("floe.security.audit.directory: the node cannot create files in " + audit);
    }
    SecuritySettings.OAuth oauth = settings.oauth();
    if (oauth != null) {
      if (oauth.jwks().getScheme().equals("file")) {
        file(OAUTH + ".jwks-url", () -> IssuerKeys.check(oauth));
      } else {
        var _ = authorities(OAUTH + ".ca-file", oauth.authorities());
      }
    }
    return this;
  }

  /// Checks the first user of a node that has never run. Later its password file may be deleted.
  ///
  /// @param isAlone whether no other node can have created the user
  public SecurityCheck firstUser(boolean isAlone) {
    SecuritySettings.FirstUser user = settings.firstUser();
    if (user != null && (isAlone || Files.exists(user.passwordFile()))) {
      mistakes.addAll(InvalidSettingsException.collect(() -> FirstUser.check(user)));
    }
    return this;
  }

  /// Checks a listener that is on, with its own certificate if it has one.
  public SecurityCheck listener(String section, ListenerSecurity.Protocol protocol) {
    mistakes.addAll(
        InvalidSettingsException.collect(
            () -> {
              TlsFiles files = ListenerSecurity.of(config, section, protocol, settings).tls();
              TlsFiles shared = settings.tls();
              if (files != null && (shared == null || !isSameKeyPair(files, shared))) {
                keyPair(section + ".security", files);
              }
            }));
    return this;
  }

  /// Of a directory that need not exist yet.
  private static boolean isWritable(Path directory) {
    Path parent = directory.getParent();
    if (parent != null && !Files.exists(directory)) {
      return isWritable(parent);
    }
    return Files.isDirectory(directory) && Files.isWritable(directory);
  }

  private static boolean isSameKeyPair(TlsFiles one, TlsFiles other) {
    return one.trusting(null).equals(other.trusting(null));
  }

  private void trafficBetweenNodes() {
    if (config.getString(CLUSTER + ".certificate-file").isEmpty()) {
      mistakes.add(
          CLUSTER
              + ".certificate-file is not set, but floe.security.enabled needs it, or anybody could"
              + " join the cluster; 'floe security init' creates the files");
    }
    String mode = config.getString("floe.replication.authentication");
    if (!mode.equals("aes-gcm")) {
      mistakes.add(
          "floe.replication.authentication is %s, but floe.security.enabled needs aes-gcm"
              .formatted(mode));
    }
  }

  private boolean keyPair(String section, TlsFiles files) {
    Path key = files.key();
    if (key == null) {
      return false;
    }
    try {
      var _ = TlsMaterial.load(files.trusting(null));
      return true;
    } catch (TlsFileException e) {
      boolean isOfKey = e.file().equals(key.toString());
      if (!isOfKey && e.file().equals(String.valueOf(files.keyPassword()))) {
        mistakes.add(section + ".key-password-file: " + e.getMessage());
        return false;
      }
      mistakes.add(section + (isOfKey ? ".key-file: " : ".certificate-file: ") + e.getMessage());
      if (!isOfKey) {
        file(section + ".key-file", () -> Pem.read(key));
      }
      return false;
    }
  }

  /// Empty if there is no file, or after a mistake.
  private List<X509Certificate> authorities(String key, @Nullable Path file) {
    List<X509Certificate> found = new ArrayList<>();
    if (file != null) {
      file(key, () -> found.addAll(Pem.certificates(file)));
    }
    return found;
  }

  private void file(String key, Runnable check) {
    InvalidSettingsException.collect(check).forEach(each -> mistakes.add(key + ": " + each));
  }
}
