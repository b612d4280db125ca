package io.floe.adminclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

  private final List<String> warnings = new ArrayList<>();

  private Profile load(String text) throws IOException {
    return load(text.getBytes(StandardCharsets.UTF_8));
  }

  private Profile load(byte[] bytes) throws IOException {
    return Profile.load(Files.write(dir.resolve("p.properties"), bytes), warnings::add);
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8,true",
    "UTF-16LE,true",
    "UTF-16BE,true",
    "UTF-16LE,false",
    "UTF-16BE,false",
    "ISO-8859-1,false"
  })
  void readsWhatEditorsSave(Charset charset, boolean hasMark) throws IOException {
    String text =
        (hasMark ? "\ufeff" : "")
            + "# not continued \\\n"
            + SCRAM
            + MODULE
            + " required \\\n  username=\"zoë\" \\\n  password=\"x\";\n\nssl.protocl=TLS\n";
    for (String end : List.of("\n", "\r\n", "\r")) {
      warnings.clear();
      Profile profile = load(text.replace("\n", end).getBytes(charset));

      assertThat(Objects.requireNonNull(profile.security()).user()).isEqualTo("zoë");
      assertThat(warnings)
          .containsExactly(
              "line 8: Kafka's clients have no such setting; did you mean ssl.protocol?");
    }
  }

  @Test
  void namesTheLineWhereUtf16IsCutOff() {
    byte[] whole = "\ufeffclient.id=a\nb".getBytes(StandardCharsets.UTF_16LE);

    assertThatThrownBy(() -> load(Arrays.copyOf(whole, whole.length - 1)))
        .hasMessageContaining("line 2 is not valid UTF-16LE");
  }

  @Test
  void warnsOfALoginThatAMisspelledProtocolLeavesUnused() throws IOException {
    load(SCRAM.replace("protocol", "protocl") + "MARKER");

    assertThat(warnings)
        .containsExactly(
            "line 1: Kafka's clients have no such setting; did you mean security.protocol?",
            "line 3: the login is ignored, because security.protocol is PLAINTEXT");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | does not begin with a login module",
        "com.example.IamLoginModule | com.example.IamLoginModule is not on the class path; name its jar",
        "ScramLoginModule | did you mean " + MODULE,
        "org.apache.kafka.common.security.plain.PlainLoginModule | needs the login module "
            + MODULE,
      })
  void namesAMissingOrWrongLoginModule(String module, String cause) {
    assertThatThrownBy(() -> load(SCRAM + module + " required username=a password=MARKER;"))
        .hasMessageContainingAll("p.properties: line 3: ", cause)
        .hasMessageNotContaining("MARKER");
  }

  @Test
  void saysHowToConvertAKeyThatKafkaCannotRead() {
    String profile =
        """
        security.protocol=SSL
        ssl.keystore.type=PEM
        ssl.keystore.key=-----BEGIN RSA PRIVATE KEY----- MARKERAA -----END RSA PRIVATE KEY-----
        ssl.keystore.certificate.chain=-----BEGIN CERTIFICATE----- AAAA -----END CERTIFICATE-----
        """;

    assertThatThrownBy(() -> load(profile))
        .hasMessageContainingAll("line 3: ", "must be PKCS#8", "openssl pkcs8 -topk8")
        .hasMessageNotContaining("MARKER");
  }

  @Test
  void refusesALoginModuleOnlyIfKafkaCouldNotUseIt() throws IOException {
    String login = MODULE + " required username=a password=b;";

    assertThat(load(SCRAM.replace("SCRAM-SHA-512", "PLAIN") + login).usesSasl()).isTrue();
    assertThat(load(SCRAM.replace("SCRAM-SHA-512", "AWS_MSK_IAM") + login).usesSasl()).isTrue();
    assertThatThrownBy(() -> load(SCRAM.replace("SCRAM-SHA-512", "OAUTHBEARER") + login))
        .hasMessageContaining("needs the login module");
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
    assertThat(warnings)
        .containsExactly(
            "line 3: Kafka's clients have no such setting",
            "only connection settings apply; ignored: group.id");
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
        .hasMessageContaining("p.properties: line 3: sasl.jaas.config ")
        .hasMessageNotContaining("MARKER")
        .hasNoCause();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "# nothing | no connection settings",
        "security.protocol=TLS | line 1: security.protocol must be one of",
        "security.protocol=SASL_SSL;sasl.mechanism=PLAIN | line 2: sasl.jaas.config is missing",
        "security.protocol=SASL_SSL;sasl.mechanism=scram-sha-256 | line 2: there is no such sasl.mechanism; did you mean SCRAM-SHA-256?",
        "security.protocol=SASL_SSL;sasl.login.class=a.B | line 2: Invalid value a.B",
        "client.id=a;a\0b | line 2 is not text",
        "security.protocol=SASL_SSL | sasl.mechanism is missing",
        "sasl.password=MARKER | line 1: sasl.password is a setting of kcat",
        "ssl.key.password=MARKER\\u12 | line 1: a \\u escape is malformed",
        "security.protocol=SSL;ssl.truststore.location=missing.jks | missing.jks of type JKS: no such",
        "security.protocol=SSL;ssl.truststore.type=PEM;ssl.truststore.certificates=MARKER | PEM",
      })
  void namesWhatIsWrong(String lines, String cause) {
    assertThatThrownBy(() -> load(lines.replace(';', '\n')))
        .isInstanceOf(RemoteException.class)
        .hasMessageContainingAll("p.properties: ", cause)
        .hasMessageNotContaining("MARKER");
  }

  @Test
  void removesQuotesThatCannotBePartOfTheValue() throws IOException {
    Profile profile =
        load(
            """
            bootstrap.servers="a:1,b:2"
            security.protocol="SASL_PLAINTEXT"
            sasl.mechanism='SCRAM-SHA-512'
            sasl.jaas.config='%s required username="zoe" password="x";'
            ssl.key.password="quoted"
            """
                .formatted(MODULE));

    assertThat(profile.bootstrapServers()).isEqualTo("a:1,b:2");
    assertThat(Objects.requireNonNull(profile.security()).user()).isEqualTo("zoe");
    assertThat(ProfileFile.read(dir.resolve("p.properties")).values())
        .containsEntry("ssl.key.password", "\"quoted\"");
  }
}
