package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// `NewAddressMultiJvmTest` shows the effect; this one notices an upgrade of Pekko in every build.
final class PekkoConnectionsTest {
  @Test
  void pekkoStillHasThePrivateMethodThatStopsAnAssociationsStreams() throws Exception {
    assertThat(PekkoConnections.abortStreams().getReturnType()).isEqualTo(void.class);
  }
}
