package io.floe.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RelaySpecTest {
  private static TlcResult check(String configuration) {
    try (Tlc tlc = new Tlc(1024, line -> {})) {
      return tlc.checkRelay("relay/" + configuration + ".cfg");
    }
  }

  /// The short form of the two tests below.
  @Test
  void holdsInOneConfigurationAndRejectsOneBug() {
    holdsInEverySmallConfiguration("Losses", 1_000);
    rejectsEachPlantedBug("ConstantConnection", "InSequence");
  }

  @ParameterizedTest
  @CsvSource({"Losses, 1000", "Moves, 100000"})
  @Tag("full")
  void holdsInEverySmallConfiguration(String configuration, long statesAtLeast) {
    TlcResult result = check("small/" + configuration);

    System.out.println("RESULT spec relay " + configuration + ": " + result.summary());
    assertThat(result.isClean()).as(result.output()).isTrue();
    assertThat(result.distinctStates()).isGreaterThan(statesAtLeast);
  }

  @ParameterizedTest
  @CsvSource({
    "ConstantConnection, InSequence",
    "CallRepeated, RelayKeepsOrder",
    "TimeoutIsRefusal, RefusalIsFinal",
    "OvertakenCallAppended, RelayKeepsOrder",
  })
  @Tag("full")
  void rejectsEachPlantedBug(String mutation, String invariant) {
    TlcResult result = check("mutations/" + mutation);

    assertThat(result.violated()).as(result.output()).isEqualTo(invariant);
  }

  @Test
  void plantsEveryBugThatTheSpecificationKnows() throws IOException, URISyntaxException {
    Mutations.assertEachIsConfigured("Relay.tla", "relay/mutations");
  }
}
