package io.floe.spec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JournalSpecTest {
  private Tlc tlc;

  @BeforeAll
  void openTlc() {
    tlc = new Tlc(1024, _ -> {});
  }

  @AfterAll
  void closeTlc() {
    tlc.close();
  }

  /// The short form of the two tests below.
  @Test
  void holdsInOneConfigurationAndRejectsOneBug() {
    holdsInEverySmallConfiguration("Reuse", 1_000);
    rejectsEachPlantedBug("FreedBeforeSync");
  }

  /// The second number keeps a configuration from becoming empty unnoticed.
  @ParameterizedTest
  @CsvSource({"Reuse, 1000", "TwoCrashes, 10000", "TwoBlocks, 10000"})
  @Tag("full")
  void holdsInEverySmallConfiguration(String configuration, long statesAtLeast) {
    TlcResult result = tlc.checkJournal("journal/small/" + configuration + ".cfg");

    System.out.println("RESULT spec journal " + configuration + ": " + result.summary());
    assertThat(result.isClean()).as(result.output()).isTrue();
    assertThat(result.distinctStates()).isGreaterThan(statesAtLeast);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FreedBeforeSync",
        "FreedBeforeFlush",
        "BlockNotJournaled",
        "BypassBeforeImage",
        "AckBeforeSync",
        "StaleFrameReplayed",
        "PreviousGenerationIgnored"
      })
  @Tag("full")
  void rejectsEachPlantedBug(String mutation) {
    TlcResult result = tlc.checkJournal("journal/mutations/" + mutation + ".cfg");

    assertThat(result.violated()).as(result.output()).isIn("AcknowledgedKept", "NothingDamaged");
  }
}
