package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Reply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A login to a node that does not know the user's credential.
final class ClientLoginTest {
  private static final HostPort NODE = new HostPort("127.0.0.1", 1);

  private final List<String> sent = new ArrayList<>();

  private void assertRefuses(int iterations, String proof, String cause) {
    ClientLogin login = new ClientLogin(NODE, Credentials.password("alice", "marker"));
    sent.clear();
    assertThatThrownBy(
            () ->
                login.run(
                    step -> {
                      sent.add(step.message());
                      String nonce = step.message().replaceFirst(".*,r=", "");
                      return sent.size() == 1
                          ? new Reply.Challenge("r=" + nonce + "x,s=c2FsdA==,i=" + iterations)
                          : new Reply.Authenticated(proof, -1);
                    }))
        .isInstanceOf(ClientSecurityException.class)
        .hasMessageContaining(cause);
    assertThat(sent).noneMatch(message -> message.contains("marker"));
  }

  @Test
  void refusesANodeWithoutAValidProof() {
    assertRefuses(4096, "v=c2FsdA==", "proof is wrong");
    assertRefuses(4096, "", "proof is malformed");
  }

  @Test
  void sendsNoProofForTooFewOrTooManyIterations() {
    for (int iterations : new int[] {1, 16_385}) {
      assertRefuses(iterations, "", iterations + " SCRAM iterations");
      assertThat(sent).hasSize(1);
    }
  }

  @Test
  void namesTheMechanismsOfAListenerThatLacksItsOwn() {
    ClientLogin login = new ClientLogin(NODE, Credentials.token(() -> "marker"));
    assertThatThrownBy(() -> login.requireOneOf(List.of("SCRAM-SHA-256")))
        .hasMessageEndingWith("the listener takes [SCRAM-SHA-256], but not OAUTHBEARER");
  }
}
