package io.floe.examples.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.client.testkit.FloeTestKit;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AccountsTest {
  @Test
  void theExamplesDoWhatTheySay() throws Exception {
    try (FloeTestKit kit = FloeTestKit.start()) {
      assertThat(Accounts.run(kit.floe()))
          .contains(
              "ada -30: booked, balance 70",
              "bob -80: refused, balance 50",
              "the projection has {Account|ada=70, Account|bob=50}");

      kit.floe()
          .createTopic(
              "entity-keys", 1, Map.of("floe.keys", "versioned", "cleanup.policy", "compact"));
      EntityKeys keys = new EntityKeys(kit.log(), "entity-keys");
      byte[] ada = keys.encrypt("ada", "12 Main Street");
      byte[] bob = keys.encrypt("bob", "7 Side Street");
      assertThat(keys.decrypt("ada", ada)).contains("12 Main Street");
      keys.erase("ada");
      assertThat(keys.decrypt("ada", ada)).isEmpty();
      assertThat(keys.decrypt("bob", bob)).contains("7 Side Street");
      assertThatThrownBy(() -> keys.encrypt("ada", "again")).hasMessage("ada is erased");
    }
  }
}
