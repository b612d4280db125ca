package io.floe.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.security.settings.ListenerSecurity;
import io.floe.server.listener.NativeListener;
import io.floe.server.listener.NativeServer;
import io.floe.server.listener.NativeServerSettings;
import java.time.Duration;

/// The native listener over a log of a test, and clients of it.
public final class Remote {
  private Remote() {}

  static Config config(String overrides) {
    return ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load()).resolve();
  }

  static NativeServerSettings settings(String overrides) {
    return NativeServerSettings.of(config(overrides));
  }

  public static NativeServer serve(LogService log, String overrides) throws Exception {
    return serve(log, config(overrides));
  }

  static NativeServer serve(LogService log, Config config) throws Exception {
    return NativeServer.start(
        log,
        NativeServerSettings.of(config),
        ListenerSecurity.of(
            config, NativeServerSettings.CONFIG_PATH, ListenerSecurity.Protocol.NATIVE),
        NativeListener.bind(new HostPort("127.0.0.1", 0)));
  }

  static ClientSettings client() {
    return ClientSettings.create().withClientName("test").withAnswerTimeout(Duration.ofSeconds(15));
  }
}
