package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProfileTest {
  private static final String MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";
  private static final String SCRAM =
      "security.protocol=sasl_plaintext\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=";

  @TempDir Path dir;

  private Profile load(String text) throws IOException {
    return Profile.load(Files.writeString(dir.resolve("p.properties"), text));
  }

  @Test
  void takesTheConnectionSettingsAndNamesTheOthersWithoutASecret() throws IOException {
    Profile profile =
        load(
            "\ufeffbootstrap.servers = a:1,b:2 \r\ngroup.id=g\nMARKER\n"
                + SCRAM
                + MODULE
                + " required username=\"zoë\" password=\"x\";");

    assertThat(profile.bootstrapServers()).isEqualTo("a:1,b:2");
    assertThat(profile.settings()).doesNotContainKey("group.id");
    assertThat(profile.unused()).containsExactly("a line that is not a Kafka setting", "group.id");
    assertThat(Objects.requireNonNull(profile.security()).user()).isEqualTo("zoë");
    assertThat(BootstrapServers.parse("SASL_PLAINTEXT://a:1", profile)).hasToString("a:1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        MODULE + " required username=\"a\" password=\"x\"MARKER\";",
        MODULE + " required username=\"a\" password=\"x\" MARKER;",
        MODULE + " MARKER;",
        MODULE + " required username=\"a\" passwort=\"MARKER\";",
        MODULE + " required username=\"a\" password=\"MARKER\"",
        "MARKER required username=\"a\" password=\"x\";",
        "",
      })
  void neverQuotesAMalformedLogin(String jaas) {
    assertThatThrownBy(() -> load(SCRAM + jaas))
        .hasMessageContaining("p.properties: sasl.jaas.config is missing or malformed")
        .hasMessageNotContaining("MARKER")
        .hasNoCause();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "# nothing | no connection settings",
        "security.protocol=TLS | must be one of",
        "security.protocol=SASL_SSL | sasl.mechanism is missing",
        "sasl.password=MARKER | is a setting of kcat",
        "ssl.key.password=MARKER\\u12 | escape is malformed",
        "security.protocol=SSL;ssl.truststore.location=missing.jks | missing.jks of type JKS: no such",
        "security.protocol=SSL;ssl.truststore.type=PEM;ssl.truststore.certificates=MARKER | PEM",
      })
  void namesWhatIsWrong(String lines, String cause) {
    assertThatThrownBy(() -> load(lines.replace(';', '\n')))
        .isInstanceOf(RemoteException.class)
        .hasMessageContainingAll("p.properties: ", cause)
        .hasMessageNotContaining("MARKER");
  }
}
