package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataCommand.OpenFact;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.consensus.metadata.core.MetadataCommand.TrimPartitions;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.StoredProducers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What may leave a partition's chain, and what a log start may be.
class TrimTest {
  private static final PartitionId P = new PartitionId(topicId(1), 0);
  private static final StoredProducers TABLE = StoredProducers.of(new byte[] {4, 2});

  /// Segments [0, 10), [10, 20), [20, 30) and an open one at 30.
  private static MetadataFixture ofFour() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(1, "t", 1, 3);
    for (long end : List.of(10L, 20L, 30L)) {
      cluster.accept(cluster.seal(cluster.roll(P, end)));
    }
    return cluster;
  }

  private static TrimPartitions trim(long logStart, @Nullable OpenFact open) {
    return new TrimPartitions(List.of(new TrimItem(P, -1, logStart, open)));
  }

  private static OpenFact begun(MetadataFixture cluster) {
    return new OpenFact(cluster.partition(P).last().id(), true, null);
  }

  private static OpenFact empty(MetadataFixture cluster) {
    return new OpenFact(cluster.partition(P).last().id(), false, TABLE);
  }

  private static List<Long> bases(MetadataFixture cluster) {
    return cluster.partition(P).chain().stream().map(SegmentRecord::baseOffset).toList();
  }

  @Test
  void takesWhatLiesWhollyBelowAndNothingElse() {
    MetadataFixture cluster = ofFour();
    cluster.accept(trim(19, null));
    assertThat(cluster.partition(P).logStartOffset()).isEqualTo(19);
    assertThat(bases(cluster)).containsExactly(10L, 20L, 30L);
    cluster.accept(trim(20, null));
    assertThat(bases(cluster)).containsExactly(20L, 30L);
  }

  @Test
  void countsWhatWent() {
    MetadataFixture cluster = ofFour();
    int before = cluster.state.load(cluster.partition(P).last().writer().node()).sealedCopies();
    cluster.accept(trim(20, null));
    assertThat(cluster.state.segmentCount()).isEqualTo(2);
    assertThat(cluster.state.load(cluster.partition(P).last().writer().node()).sealedCopies())
        .isEqualTo(before - 2);
  }

  @Test
  void aSecondTimeChangesNothing() {
    MetadataFixture cluster = ofFour();
    assertThat(cluster.accept(trim(20, null))).hasSize(1);
    assertThat(cluster.accept(trim(20, null))).isEmpty();
  }

  @Test
  void neverGoesBack() {
    MetadataFixture cluster = ofFour();
    cluster.accept(trim(20, null));
    assertThat(cluster.refuse(trim(19, null)).reason()).isEqualTo(CONFLICT);
  }

  @Test
  void goesIntoTheOpenSegmentOnlyByTheWordOfItsWriter() {
    MetadataFixture cluster = ofFour();
    assertThat(cluster.refuse(trim(31, null)).reason()).isEqualTo(CONFLICT);
    assertThat(cluster.refuse(trim(31, empty(cluster))).reason()).isEqualTo(CONFLICT);
    OpenFact ofAnOlderSegment = new OpenFact(cluster.partition(P).chain().get(2).id(), true, null);
    assertThat(cluster.refuse(trim(31, ofAnOlderSegment)).reason()).isEqualTo(CONFLICT);
    cluster.accept(trim(31, begun(cluster)));
    assertThat(cluster.partition(P).logStartOffset()).isEqualTo(31);
    assertThat(bases(cluster)).containsExactly(30L);
  }

  @Test
  void keepsTheSegmentThatHasTheProducersUntilAnotherPlaceHasThem() {
    MetadataFixture cluster = ofFour();
    cluster.accept(trim(30, null));
    assertThat(cluster.partition(P).logStartOffset()).isEqualTo(30);
    assertThat(bases(cluster)).as("nobody vouched for its table").containsExactly(20L, 30L);
    cluster.accept(trim(30, empty(cluster)));
    assertThat(bases(cluster)).containsExactly(30L);
    assertThat(cluster.partition(P).producersAtStart()).isEqualTo(TABLE);
  }

  @Test
  void keepsNoProducersThatTheOpenSegmentHas() {
    MetadataFixture cluster = ofFour();
    cluster.accept(trim(30, begun(cluster)));
    assertThat(bases(cluster)).containsExactly(30L);
    assertThat(cluster.partition(P).producersAtStart()).isNull();
  }

  @Test
  void producersOutliveASegmentThatHeldNothingAndGoWithTheOneTheyBelongTo() {
    MetadataFixture cluster = ofFour();
    cluster.accept(trim(30, empty(cluster)));
    cluster.accept(cluster.seal(cluster.roll(P, 30)));
    assertThat(cluster.partition(P).producersAtStart()).isEqualTo(TABLE);
    cluster.accept(cluster.seal(cluster.roll(P, 40)));
    assertThat(cluster.partition(P).producersAtStart()).isEqualTo(TABLE);
    cluster.accept(trim(35, null));
    assertThat(cluster.partition(P).producersAtStart()).as("the first stays").isEqualTo(TABLE);
    cluster.accept(trim(40, begun(cluster)));
    assertThat(cluster.partition(P).producersAtStart()).isNull();
  }

  @Test
  void surviveASnapshot() {
    MetadataFixture cluster = ofFour();
    cluster.accept(trim(30, empty(cluster)));
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(cluster.state, chunks::add);
    chunks.forEach(assembler::add);
    PartitionRecord read = assembler.done().partition(P);
    assertThat(read).isEqualTo(cluster.partition(P));
    assertThat(chunks.getFirst()[0]).as("the version that can say it").isEqualTo((byte) 3);
  }

  @Test
  void beginsBehindAGapThatAnOperatorForced() {
    MetadataFixture cluster = ofFour();
    cluster.accept(
        new MetadataCommand.BeginSeal(
            P, cluster.partition(P).last().id(), cluster.partition(P).last().writer().node()));
    MetadataCommand.SealAndOpenItem roll = cluster.roll(P, 40);
    long next = 40 + MetadataLimits.FORCED_JUMP_MIN;
    cluster.accept(
        new MetadataCommand.ForceSeal(
            new MetadataCommand.SealAndOpenItem(
                P,
                roll.segment(),
                1,
                40,
                roll.digest(),
                false,
                roll.finalReplicas(),
                false,
                roll.writer(),
                roll.nextReplicas(),
                roll.nextAckQuorum()),
            next,
            "because"));
    cluster.accept(trim(next - 5, begun(cluster)));
    assertThat(cluster.partition(P).logStartOffset()).isEqualTo(next);
    assertThat(bases(cluster)).containsExactly(next);
  }

  @Test
  void hidesNoRecordBehindALogStartWhoseRecordsAreLost() {
    MetadataFixture cluster = ofFour();
    cluster.accept(trim(38, begun(cluster)));
    // The only copy lost what it had acked: the next records get these offsets.
    cluster.accept(cluster.seal(cluster.roll(P, 35)));
    assertThat(cluster.partition(P).logStartOffset()).isEqualTo(35);
  }

  @Test
  void refusesWhatOtherSettingsLedTo() {
    MetadataFixture cluster = ofFour();
    long version = cluster.topic("t").version();
    cluster.accept(
        new MetadataCommand.AlterTopicConfigs(
            topicId(1), -1, List.of(new MetadataCommand.ConfigChange("retention.ms", "-1"))));
    TrimPartitions late = new TrimPartitions(List.of(new TrimItem(P, version, 20, null)));
    assertThat(cluster.refuse(late).reason()).isEqualTo(CONFLICT);
    assertThat(bases(cluster)).hasSize(4);
  }

  @Test
  void judgesEachItemByItself() {
    MetadataFixture cluster = ofFour();
    PartitionId none = new PartitionId(topicId(9), 0);
    List<MetadataEvent> events =
        cluster.accept(
            new TrimPartitions(
                List.of(
                    new TrimItem(none, -1, 5, null),
                    new TrimItem(P, -1, 10, null),
                    new TrimItem(P, -1, 20, null))));
    MetadataEvent.PartitionsTrimmed trimmed = (MetadataEvent.PartitionsTrimmed) events.getFirst();
    assertThat(trimmed.applied()).hasSize(1);
    assertThat(trimmed.refused())
        .extracting(refused -> refused.refusal().reason())
        .containsExactly(UNKNOWN_TOPIC, CONFLICT);
    assertThat(cluster.partition(P).logStartOffset()).isEqualTo(10);
  }

  @Test
  void boundsWhatOneEntryHolds() {
    MetadataFixture cluster = ofFour();
    TrimItem item = new TrimItem(P, -1, 10, null);
    assertThat(
            cluster
                .refuse(
                    new TrimPartitions(
                        Collections.nCopies(MetadataLimits.TRIM_ITEMS_MAX + 1, item)))
                .reason())
        .isEqualTo(LIMIT_REACHED);
    OpenFact large =
        new OpenFact(
            cluster.partition(P).last().id(),
            false,
            StoredProducers.of(new byte[MetadataLimits.TABLE_BYTES_MAX + 1]));
    assertThat(cluster.refuse(trim(30, large)).reason()).isEqualTo(LIMIT_REACHED);
    OpenFact fits =
        new OpenFact(
            cluster.partition(P).last().id(),
            false,
            StoredProducers.of(new byte[MetadataLimits.TABLE_BYTES_MAX]));
    int many = MetadataLimits.TRIM_TABLE_BYTES_MAX / MetadataLimits.TABLE_BYTES_MAX + 1;
    assertThat(
            cluster
                .refuse(
                    new TrimPartitions(Collections.nCopies(many, new TrimItem(P, -1, 30, fits))))
                .reason())
        .isEqualTo(LIMIT_REACHED);
  }

  @Test
  void haltsOnAnEventThatTakesWhatIsKept() {
    MetadataFixture cluster = ofFour();
    MetadataEvent wrong =
        new MetadataEvent.PartitionsTrimmed(
            List.of(
                new MetadataEvent.Trimmed(P, 15, cluster.partition(P).chain().get(2).id(), null)),
            List.of());
    assertThatThrownBy(() -> MetadataMachine.apply(cluster.state, wrong))
        .isInstanceOf(BrokenInvariant.class);
  }
}
