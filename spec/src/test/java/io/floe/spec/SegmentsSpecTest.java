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
class SegmentsSpecTest {
  private static final int HEAP_MEGABYTES = 2048;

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
    holdsInEverySmallConfiguration("Crash", 5000);
    rejectsEachPlantedBug("FenceNotPersisted", "NoAckPastSeal");
  }

  /// The second number keeps a configuration from becoming empty unnoticed.
  @ParameterizedTest
  @CsvSource({
    "Quorum, 200",
    "Sealers, 5000",
    "Lag, 5000",
    "Crash, 5000",
    "Roll, 5000",
    "Wipe, 5000",
    "Damage, 5000",
    "Tenure, 5000",
    "Retry, 5000",
    "Repair, 300",
    "OtherStores, 1500",
    "LiveSeal, 2000",
    "LiveRepair, 200",
    "WipedAndInDoubt, 1000",
    "Unwritable, 5000",
    "NoSpare, 1000",
  })
  @Tag("full")
  void holdsInEverySmallConfiguration(String configuration, long statesAtLeast) {
    TlcResult result = tlc.checkSegments("segments/small/" + configuration + ".cfg");
    System.out.println("RESULT spec segments " + configuration + ": " + result.summary());
    assertThat(result.isClean()).as(result.output()).isTrue();
    assertThat(result.distinctStates()).isGreaterThan(statesAtLeast);
  }

  @ParameterizedTest
  @CsvSource({
    "FenceNotPersisted, NoAckPastSeal",
    "TailReadApart, NoAckPastSeal",
    "QuorumTooSmall, SealCoversAcked",
    "NoAttemptCheck, SealOnce",
    "OldRecoverAccepted, SealedReplicated",
    "WipedCounts, SealCoversAcked",
    "ReadsUncommitted, ReadBelowHW",
    "ResumedAfterRestart, UniqueContent",
    "AppendAfterProposal, NoAckPastSeal",
    "AckBeforeSync, AckedOnQuorum",
    "PageCacheCounts, NoForgottenAck",
    "MarkLost, NoForgottenAck",
    "DamagedIsShort, SealCoversAcked",
    "OpenedBeforeSeal, ChainContiguous",
    "TruncatedBeforeSeal, SealCoversAcked",
    "FenceCreatesNothing, NoAckPastSeal",
    "OrphanCleanup, NoAckPastSeal",
    "OffsetReassigned, UniqueContent",
    "DuplicateAckedEarly, AckTruth",
    "TableMissing, NoDuplicate",
    "StaleBytesTrusted, UniqueContent",
    "SessionKeepsView, AckedOnQuorum",
    "NoTenureCheck, ValidOffset",
    "AskedWhileProposed, ValidOffset",
    "AlwaysPreempted, TemporalProperty",
    "LostStoreAwaited, TemporalProperty",
    "DamagedAwaited, TemporalProperty",
    "AbsentIsDamaged, SealedReplicated",
  })
  @Tag("full")
  void rejectsEachPlantedBug(String mutation, String invariant) {
    TlcResult result = tlc.checkSegments("segments/mutations/" + mutation + ".cfg");
    assertThat(result.violated()).as(result.output()).isEqualTo(invariant);
  }

  @Test
  void plantsEveryBugThatTheSpecificationKnows() throws IOException, URISyntaxException {
    Path files =
        Path.of(Objects.requireNonNull(getClass().getResource("/tla/segments/mutations")).toURI());
    List<String> configured;
    try (Stream<Path> list = Files.list(files)) {
      configured =
          list.map(file -> file.getFileName().toString().replace(".cfg", "")).sorted().toList();
    }
    String module = Files.readString(files.resolve("../../Segments.tla"));
    List<String> known =
        Pattern.compile("Mutation = \"(\\w+)\"")
            .matcher(module)
            .results()
            .map(match -> match.group(1))
            .distinct()
            .sorted()
            .toList();
    assertThat(configured).isEqualTo(known);
  }
}
