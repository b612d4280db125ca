package io.floe.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.server.listener.NativeListener;
import io.floe.server.listener.NativeServer;
import io.floe.server.listener.NativeServerSettings;
import java.time.Duration;

/// The native listener over a log of a test, and clients of it.
public final class Remote {
  private Remote() {}

  static NativeServerSettings settings(String overrides) {
    Config config =
        ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load()).resolve();
    return NativeServerSettings.of(config);
  }

  public static NativeServer serve(LogService log, String overrides) throws Exception {
    NativeListener listener = NativeListener.bind(new HostPort("127.0.0.1", 0));
    return NativeServer.start(log, settings(overrides), listener);
  }

  static ClientSettings client() {
    return ClientSettings.create().withClientName("test").withAnswerTimeout(Duration.ofSeconds(15));
  }
}
