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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupsSpecTest {
  private static final int HEAP_MEGABYTES = 1024;

  private Tlc tlc;

  @BeforeAll
  void openTlc() {
    tlc = new Tlc(HEAP_MEGABYTES, line -> {});
  }

  @AfterAll
  void closeTlc() {
    tlc.close();
  }

  /// The short form of the two tests below.
  @Test
  void holdsInOneConfigurationAndRejectsOneBug() {
    holdsInEverySmallConfiguration("LiveCommits", 2000);
    rejectsEachPlantedBug("StaleEpochAccepted", "GroupMonotone");
  }

  /// The second number keeps a configuration from becoming empty unnoticed.
  @ParameterizedTest
  @CsvSource({"Commits, 40000", "LiveCommits, 2000"})
  @Tag("full")
  void holdsInEverySmallConfiguration(String configuration, long statesAtLeast) {
    TlcResult result = tlc.checkGroups("groups/small/" + configuration + ".cfg");
    System.out.println("RESULT spec groups " + configuration + ": " + result.summary());
    assertThat(result.isClean()).as(result.output()).isTrue();
    assertThat(result.distinctStates()).isGreaterThan(statesAtLeast);
  }

  @ParameterizedTest
  @CsvSource({
    "StaleEpochAccepted, GroupMonotone",
    "CommitsOvertake, GroupMonotone",
    "OldCoordinatorAnswers, GroupMonotone",
    "UncommittedAnswered, GroupMonotone",
    "AnsweredBeforeLoaded, NothingSkipped",
  })
  @Tag("full")
  void rejectsEachPlantedBug(String mutation, String invariant) {
    TlcResult result = tlc.checkGroups("groups/mutations/" + mutation + ".cfg");
    assertThat(result.violated()).as(result.output()).isEqualTo(invariant);
  }

  @Test
  void plantsEveryBugThatTheSpecificationKnows() throws IOException, URISyntaxException {
    Path files =
        Path.of(Objects.requireNonNull(getClass().getResource("/tla/groups/mutations")).toURI());
    List<String> configured;
    try (Stream<Path> list = Files.list(files)) {
      configured =
          list.map(file -> file.getFileName().toString().replace(".cfg", "")).sorted().toList();
    }
    String module = Files.readString(files.resolve("../../Groups.tla"));
    List<String> known =
        Pattern.compile("Mutation (?:=|#) \"(\\w+)\"")
            .matcher(module)
            .results()
            .map(match -> match.group(1))
            .distinct()
            .sorted()
            .toList();
    assertThat(configured).isEqualTo(known);
  }
}
