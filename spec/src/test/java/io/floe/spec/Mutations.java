package io.floe.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The planted bugs of a specification.
final class Mutations {
  private Mutations() {}

  /// Both names are relative to the directory of the specifications.
  static void assertEachIsConfigured(String module, String directory)
      throws IOException, URISyntaxException {
    Path root = Path.of(Objects.requireNonNull(Mutations.class.getResource("/tla")).toURI());
    List<String> configured;
    try (Stream<Path> list = Files.list(root.resolve(directory))) {
      configured =
          list.map(file -> file.getFileName().toString().replace(".cfg", "")).sorted().toList();
    }
    List<String> known =
        Pattern.compile("Mutation (?:=|#) \"(\\w+)\"")
            .matcher(Files.readString(root.resolve(module)))
            .results()
            .map(match -> match.group(1))
            .distinct()
            .sorted()
            .toList();
    assertThat(configured).isEqualTo(known);
  }
}
