package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.cli.process.Launcher;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/// Gives the options and variables in `docker/compose.yaml` to `floe config check`.
@Tag("full")
final class ComposeFileMultiJvmTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aNodeAdvertisesItsPublishedPortToTheHostAndItsNameToContainers(int id) throws Exception {
    Object file = new Yaml().load(Files.readString(Launcher.home().resolve("docker/compose.yaml")));
    JsonNode service = new ObjectMapper().valueToTree(file).at("/services/floe" + id);
    List<String> command = new ArrayList<>(List.of("env"));
    service
        .get("environment")
        .properties()
        .forEach(variable -> command.add(variable.getKey() + "=" + variable.getValue().asText()));
    command.addAll(List.of(Launcher.find().toString(), "config", "check"));
    service.get("command").valueStream().skip(1).forEach(word -> command.add(word.asText()));

    List<String> settings =
        Commands.run("", command).ok().lines().stream()
            .map(line -> line.replaceFirst(" +# .*", ""))
            .toList();

    int port = 19091 + id;
    assertThat(service.at("/ports/0").asText()).isEqualTo("127.0.0.1:" + port + ":" + port);
    assertThat(service.at("/ports/1").asText()).isEqualTo("127.0.0.1:" + (19639 + id) + ":9640");
    assertThat(settings)
        .contains(
            "floe.node.id = " + id,
            "floe.http.listen = \"0.0.0.0:9640\"",
            "floe.gateway.listen-port = " + port,
            "floe.gateway.advertised-host = 127.0.0.1",
            "floe.gateway.listeners.internal.listen-port = 9092",
            "floe.gateway.listeners.internal.advertised-host = floe" + id);
  }
}
