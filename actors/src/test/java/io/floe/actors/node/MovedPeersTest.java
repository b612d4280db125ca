package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// `NewAddressMultiJvmTest` shows the effect; this one notices an upgrade of Pekko in every build.
final class MovedPeersTest {
  @Test
  void pekkoStillHasThePrivateMethodThatStopsAnAssociationsStreams() throws Exception {
    assertThat(MovedPeers.abortStreams().getReturnType()).isEqualTo(void.class);
  }
}
