package io.floe.http.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SchemaGuessTest {
  @Test
  void takesTheSchemaOutOfARegistrysVersion() {
    String version = "\ufeff{\"subject\":\"s\",\"id\":1,\"schema\":\"\\\"long\\\"\"}";
    assertThat(SchemaGuess.unwrap(version).text()).isEqualTo("\"long\"");
    assertThat(SchemaGuess.unwrap("{\"schema\":\"x\",\"type\":\"object\"}")).isNull();
    assertThat(SchemaGuess.unwrap("syntax = \"proto3\";")).isNull();
  }

  @Test
  void doubtsSamplesAndAvro() {
    assertThat(SchemaGuess.doubtAsJsonSchema("{\"id\":7}", "")).contains("schema infer");
    assertThat(SchemaGuess.doubtAsJsonSchema("{\"type\":\"record\"}", "add --format avro"))
        .contains("--format avro");
    assertThat(SchemaGuess.doubtAsJsonSchema("{\"type\":\"object\"}", "")).isNull();
    assertThat(SchemaGuess.doubtAsJsonSchema("{\"oneOf\":[]}", "")).isNull();
  }
}
