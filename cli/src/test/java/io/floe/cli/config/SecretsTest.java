package io.floe.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SecretsTest {
  private static final String PASSWORD = "pekko.remote.artery.ssl.config-ssl-engine.key-password";

  private static Secrets of(String... jvmArguments) {
    return new Secrets(
        Set.of("floe.node.rack", "floe.replication.key-file", "floe.future.api-key"),
        List.of(
            new Setting(
                PASSWORD, ConfigValueFactory.fromAnyRef("hunter2"), Setting.Source.FILE, "f:1")),
        List.of(jvmArguments));
  }

  @Test
  void showsOnlyValuesThatAreKnownToBeHarmless() {
    Secrets secrets = of();

    assertThat(secrets.mayShow("floe.replication.key-file", "/etc/floe/floe.key")).isTrue();
    assertThat(secrets.mayShow("pekko.cluster.gossip-interval", "500 ms")).isTrue();
    assertThat(secrets.mayShow("pekko.anything", "some text")).isFalse();
    assertThat(secrets.mayShow(PASSWORD, "123456")).isFalse();
    assertThat(secrets.mayShow("floe.future.api-key", "abc")).isFalse();
    assertThat(secrets.mayShow("floe.node.rack", "a-hunter2")).isFalse();
  }

  @Test
  void showsWhereFloeKeepsItsSecrets() {
    List<String> secretByName =
        new KnownKeys()
            .floe().keySet().stream()
                .filter(
                    key -> !ConfigurationLoader.isWithoutEffect(key) && Secrets.isSecretName(key))
                .toList();

    // Its only valid value is aws-default, but it is where a key would be put by mistake.
    assertThat(secretByName)
        .as("a node has no secret in a setting")
        .containsExactly("floe.tables.s3.credentials", "floe.tiering.s3.credentials");
    assertThat(Secrets.isSecretName("floe.security.first-user.password-file")).isFalse();
    assertThat(Secrets.isSecretName("floe.client.security.credentials.password")).isTrue();
  }

  @Test
  void redactsJvmArgumentsUnlessTheyAreKnownToBeHarmless() {
    List<String> harmless =
        List.of(
            "-Xmx2g",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "-Dfloe.node.rack=a",
            "-javaagent:/opt/agent.jar");
    assertThat(of(harmless.toArray(String[]::new)).jvmArguments()).isEqualTo(harmless);

    assertThat(
            of(
                    "-Djavax.net.ssl.keyStorePassword=123456",
                    "-Dvendor.licence=abc",
                    "-javaagent:/opt/agent.jar=id=abc",
                    "-XX:OnError=notify abc",
                    "-Xrunagent:abc")
                .jvmArguments())
        .containsExactly(
            "-Djavax.net.ssl.keyStorePassword=(redacted)",
            "-Dvendor.licence=(redacted)",
            "-javaagent:/opt/agent.jar=(redacted)",
            "-XX:OnError=(redacted)",
            "(redacted)");
  }

  @Test
  void removesTheValuesOfSecretsFromText() {
    Secrets secrets = of("-Dmy.token=hunter2-long", "-Dproxy=http://me:sesame@host/");

    assertThat(secrets.redact("hunter2, hunter2-long, sesame, host"))
        .isEqualTo("(redacted), (redacted), (redacted), host");
  }
}
