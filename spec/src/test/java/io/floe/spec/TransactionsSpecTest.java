package io.floe.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionsSpecTest {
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

  /// The short form of the tests below.
  @Test
  void holdsInOneConfigurationAndRejectsOneBug() {
    holdsInEverySmallConfiguration("small/Live", 1900);
    rejectsEachPlantedBug("mutations/JoinsAcrossEpochs", "Atomic");
  }

  /// The second number keeps a configuration from becoming empty unnoticed.
  @ParameterizedTest
  @CsvSource({
    "small/TwoPartitions, 5000",
    "small/Exhaustion, 8000",
    "small/Zombie, 11000",
    "small/OlderProtocol, 37000",
    "small/Live, 1900",
    "small/LiveOlderProtocol, 11000",
    "offsets/Checkpoints, 130000",
  })
  @Tag("full")
  void holdsInEverySmallConfiguration(String configuration, long statesAtLeast) {
    TlcResult result = check(configuration);
    System.out.println("RESULT spec transactions " + configuration + ": " + result.summary());
    assertThat(result.isClean()).as(result.output()).isTrue();
    assertThat(result.distinctStates()).isGreaterThan(statesAtLeast);
  }

  @ParameterizedTest
  @CsvSource({
    "mutations/MarkerBeforePrepare, Atomic",
    "mutations/NoLeadershipCheck, OpenIsKnown",
    "mutations/VerificationSurvivesMarker, OpenIsKnown",
    "mutations/NumberIgnored, Atomic",
    "mutations/MismatchAcknowledged, OpenIsKnown",
    "mutations/UncommittedMarkerCounts, TemporalProperty",
    "mutations/OpenTransactionEvicted, ReadCommitted",
    "mutations/LaterListsIgnored, ReadCommitted",
    "mutations/MissingListIsEmpty, ReadCommitted",
    "mutations/StaleAnswerUsed, Atomic",
    "mutations/PrepareNotResent, TemporalProperty",
    "mutations/JoinsAcrossEpochs, Atomic",
    "mutations/InitReusesEpochOfAbort, OneInstancePerEpoch",
    "mutations/FormerIdUnknown, Atomic",
    "offsets/CheckpointSplitsKey, CommitKept",
  })
  @Tag("full")
  void rejectsEachPlantedBug(String configuration, String property) {
    TlcResult result = check(configuration);
    assertThat(result.violated()).as(result.output()).isEqualTo(property);
  }

  @Test
  @Tag("full")
  void aLateRequestOfTheOlderProtocolCanJoinTheNextTransaction() {
    TlcResult result = check("OlderProtocolAnomaly");
    assertThat(result.violated()).as(result.output()).isEqualTo("Atomic");
  }

  private TlcResult check(String configuration) {
    return tlc.checkTransactions("transactions/" + configuration + ".cfg");
  }

  @Test
  void plantsEveryBugThatTheSpecificationKnows() throws IOException, URISyntaxException {
    Mutations.assertEachIsConfigured("Transactions.tla", "transactions/mutations");
  }
}
