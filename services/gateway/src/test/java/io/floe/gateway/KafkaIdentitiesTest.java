package io.floe.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.security.authentication.ScramCredentials;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Passwords and certificates mean the same as in Kafka.
final class KafkaIdentitiesTest {
  @ParameterizedTest
  @EnumSource
  void scramVerifiersEqualKafkas(ScramMechanism mechanism) throws Exception {
    ScramFormatter kafka =
        new ScramFormatter(
            org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                mechanism.saslName()));
    // SASLprep would change the ligature, the soft hyphen and the no-break space.
    for (String password : List.of("pässwörd \ufb01\u00ad\u00a0密码😀", "long".repeat(50))) {
      ScramCredential own = ScramCredentials.of(mechanism, password);
      byte[] salted = kafka.saltedPassword(password, own.salt(), own.iterations());

      assertThat(own.storedKey()).isEqualTo(kafka.storedKey(kafka.clientKey(salted)));
      assertThat(own.serverKey()).isEqualTo(kafka.serverKey(salted));
    }
  }

  @Test
  void mapsSubjectsByKafkasRules() {
    GatewayListeners.Provider provider = new GatewayListeners.Provider();
    UnaryOperator<String> rules = provider.principalMapping("RULE:^CN=([^,]+),OU=apps$/$1/L");

    assertThat(rules.apply("CN=Orders,OU=apps")).isEqualTo("orders");
    assertThatThrownBy(() -> rules.apply("CN=Orders")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> provider.principalMapping("RULE:("))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
