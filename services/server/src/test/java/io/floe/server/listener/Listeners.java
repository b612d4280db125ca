package io.floe.server.listener;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.security.settings.ListenerSecurity;

/// Starts the native listener on a free port, over a log of a test.
final class Listeners {
  private Listeners() {}

  static NativeServer start(LogService log, String overrides) throws Exception {
    return start(
        log, ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load()).resolve());
  }

  static NativeServer start(LogService log, Config config) throws Exception {
    return NativeServer.start(
        log,
        NativeServerSettings.of(config),
        ListenerSecurity.of(
            config, NativeServerSettings.CONFIG_PATH, ListenerSecurity.Protocol.NATIVE),
        NativeListener.bind(new HostPort("127.0.0.1", 0)));
  }
}
