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
class TieringSpecTest {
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
    holdsInEverySmallConfiguration("Pages");
    rejectsEachPlantedBug("SupersededPointCommits", "EvictedIsRestorable");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Uploads", "Pins", "Retained", "Archive", "Pages"})
  @Tag("full")
  void holdsInEverySmallConfiguration(String configuration) {
    TlcResult result = tlc.checkTiering("tiering/small/" + configuration + ".cfg");

    System.out.println("RESULT spec tiering " + configuration + ": " + result.summary());
    assertThat(result.isClean()).as(result.output()).isTrue();
    assertThat(result.distinctStates()).isGreaterThan(200);
  }

  @ParameterizedTest
  @CsvSource({
    "EvictBeforeCommit, EvictedIsRestorable",
    "EvictBeforePoint, EvictedIsRestorable",
    "SupersededPointCommits, EvictedIsRestorable",
    "OldSweepAccepted, NothingNeededDeleted",
    "SweepUsesOldPoint, NothingNeededDeleted",
    "PinsListedEarly, NothingNeededDeleted",
    "PinNotConfirmed, NothingNeededDeleted",
    "UnreadablePageIsEmpty, NothingNeededDeleted",
    "StaleRootAccepted, ArchiveComplete"
  })
  @Tag("full")
  void rejectsEachPlantedBug(String mutation, String property) {
    TlcResult result = tlc.checkTiering("tiering/mutations/" + mutation + ".cfg");

    assertThat(result.violated()).as(result.output()).isEqualTo(property);
  }

  @Test
  void configuresEveryPlantedBug() throws Exception {
    Mutations.assertEachIsConfigured("Tiering.tla", "tiering/mutations");
  }
}
