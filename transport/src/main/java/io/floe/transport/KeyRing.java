package io.floe.transport;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster keys that a transport has at present. It signs its handshakes with the first, and
/// accepts those of any.
///
/// Thread-safety: none; the transport's thread.
final class KeyRing {
  private final String clusterId;
  private List<Keys> keys;

  KeyRing(Authentication authentication, String clusterId) {
    this.clusterId = clusterId;
    this.keys = Keys.all(authentication, clusterId);
  }

  void replace(Authentication authentication) {
    keys = Keys.all(authentication, clusterId);
  }

  Keys signing() {
    return keys.getFirst();
  }

  boolean has(Keys some) {
    return keys.stream().anyMatch(some::hasSameKey);
  }

  /// The key that signed a handshake; null if none of these did.
  @Nullable Keys signerOf(FrameHeader header, byte[] payload, int length, byte[] tag) {
    for (Keys each : keys) {
      if (!(each.handshake() instanceof FrameAuthenticator.Hmac hmac)
          || hmac.matches(header.bytes(), payload, 0, length, tag)) {
        return each;
      }
    }
    return null;
  }
}
