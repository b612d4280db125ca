package io.floe.consensus.recovery;

import static io.floe.consensus.recovery.RecoveryPlannerTest.after;
import static io.floe.consensus.recovery.RecoveryPlannerTest.cluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.metadata.core.SchemaCommand;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.schema.CompatibilityLevel;
import io.floe.model.schema.Fingerprint;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.SchemaText;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.SubjectVersion;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.PSortedMap;

/// The schema registry in the metadata: its bytes, its feature level, and its ids after a recovery.
final class SchemaMetadataTest {
  private static final StoredSchema SCHEMA =
      new StoredSchema(
          SchemaFormat.JSON,
          SchemaText.ofCompressed(HexFormat.of().parseHex("789cabae0500017500f9")),
          List.of(),
          new Fingerprint(1, 2));
  private static final StoredSchema REFERRER =
      new StoredSchema(
          SchemaFormat.JSON,
          SCHEMA.text(),
          List.of(new SchemaReference("r", "a", 1)),
          new Fingerprint(3, 4));

  private static final List<SchemaChange> CHANGES =
      List.of(
          new SchemaChange.Register("a", SCHEMA, 0, 0),
          new SchemaChange.Register("b", REFERRER, 0, 0),
          new SchemaChange.Register(
              "c",
              new StoredSchema(SchemaFormat.AVRO, SCHEMA.text(), List.of(), new Fingerprint(5, 6)),
              0,
              0),
          new SchemaChange.Delete("b", 1, false),
          new SchemaChange.Delete("c", 0, false),
          new SchemaChange.Delete("c", 0, true),
          new SchemaChange.SkipIds(100),
          new SchemaChange.Configure(
              "", new RegistrySettings(CompatibilityLevel.FULL, true, RegistryMode.READONLY)));

  private static MetadataState filled() {
    MetadataState state = cluster(FeatureLevel.SCHEMAS);
    for (SchemaChange change : CHANGES) {
      state = after(state, new SchemaCommand(change, state.schemas().revision()));
    }
    return state;
  }

  private static List<byte[]> chunks(MetadataState state) {
    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(state, chunks::add);
    return chunks;
  }

  @Test
  void commandsKeepTheirBytes() {
    for (SchemaChange change : CHANGES) {
      assertThat(CommandCodec.decode(CommandCodec.encode(new SchemaCommand(change, 9))))
          .isEqualTo(new SchemaCommand(change, 9));
    }
    assertThat(SCHEMA.text().text()).isEqualTo("{}");
    assertThat(
            Stream.of(1, 3, 6, 7)
                .map(
                    i ->
                        HexFormat.of()
                            .formatHex(CommandCodec.encode(new SchemaCommand(CHANGES.get(i), 9)))))
        .containsExactly(
            "0c2c0000000000000009"
                + "01000162"
                + "0000000000000000"
                + "00000000000000030000000000000004"
                + "030000000a789cabae0500017500f9"
                + "00000001000172000161"
                + "00000001",
            "0c2c0000000000000009" + "020001620000000100",
            "0c2c0000000000000009" + "0400000064",
            "0c2c0000000000000009" + "030000060202");
  }

  @Test
  void validationSettingsAndImportedGuidsNeedLevel11AndKeepTheirBytes() {
    String settings = "000161" + "020000" + "01";
    String guid = "00000001" + "0000000000000005" + "0000000000000006";
    Map<SchemaChange, String> changes =
        Map.of(
            new SchemaChange.Configure(
                    "a", new RegistrySettings(CompatibilityLevel.BACKWARD, null, false, null)),
                "05" + settings,
            new SchemaChange.ImportGuid(1, new UUID(5, 6)), "06" + guid);
    SchemaCommand first = new SchemaCommand(CHANGES.getFirst(), 0);

    changes.forEach(
        (change, bytes) -> {
          SchemaCommand command = new SchemaCommand(change, 9);
          assertThat(HexFormat.of().formatHex(CommandCodec.encode(command)))
              .isEqualTo("0e2c0000000000000009" + bytes);
          assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
          assertThat(
                  MetadataMachine.decide(after(cluster(FeatureLevel.MIRRORS), first), command)
                      .toString())
              .contains("needs feature level 11");

          MetadataState state = after(after(cluster(FeatureLevel.RELEASE_0_4), first), command);
          assertThat(HexFormat.of().formatHex(chunks(state).getFirst()))
              .startsWith("0e")
              .contains("13" + bytes);
          MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
          chunks(state).forEach(assembler::add);
          assertThat(assembler.done().schemas())
              .usingRecursiveComparison()
              .withEqualsForType(Object::equals, PSortedMap.class)
              .isEqualTo(state.schemas());
        });
  }

  @Test
  void aSnapshotKeepsDeletedIdsAndTheIndexes() {
    SchemaState before = filled().schemas();
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    chunks(filled()).forEach(assembler::add);

    assertThat(assembler.done().schemas())
        .usingRecursiveComparison()
        .withEqualsForType(Object::equals, PSortedMap.class)
        .isEqualTo(before);
    assertThat(before.fingerprints()).containsOnlyKeys(1, 2, 3);
    assertThat(before.referrers(new SubjectVersion("a", 1))).containsExactly(2);
    assertThat(chunks(filled()).getFirst()[0]).isEqualTo((byte) 12);
    assertThat(chunks(cluster(FeatureLevel.SCHEMAS)).getFirst()[0]).isEqualTo((byte) 11);
  }

  @Test
  void needsItsFeatureLevelAndAFreshRevision() {
    SchemaCommand first = new SchemaCommand(CHANGES.getFirst(), 0);
    assertThat(MetadataMachine.decide(cluster(FeatureLevel.SHARE_GROUPS), first).toString())
        .contains("needs feature level 9");

    MetadataState state = after(cluster(FeatureLevel.SCHEMAS), first);
    assertThat(MetadataMachine.decide(state, first)).isEqualTo(new Decision.Accepted(List.of()));
    assertThat(MetadataMachine.decide(state, new SchemaCommand(CHANGES.get(2), 0)))
        .isInstanceOf(Decision.Accepted.class);
    assertThat(MetadataMachine.decide(state, new SchemaCommand(CHANGES.get(1), 0)).toString())
        .contains("CONFLICT");
  }

  static RecoveryPlan recover(MetadataState state) throws RecoveryRefused {
    ReplicaId store = RecoveryPlannerTest.store(1);
    List<MemberId> voters =
        Stream.of(1, 2, 3)
            .map(RecoveryPlannerTest::store)
            .map(each -> new MemberId(each.node(), each.incarnation()))
            .toList();
    MetadataCopy log = new MetadataCopy(10, 1, Membership.ofVoters(voters), state);
    return RecoveryPlanner.plan(
        new RecoveryInput(
            List.of(
                new Inventory(store, RecoveryPlannerTest.CLUSTER, log, true, List.of(), List.of())),
            null,
            "fire",
            5));
  }

  @Test
  void aRecoveryKeepsTheSchemasAndSkipsIds() throws RecoveryRefused {
    RecoveryPlan plan = recover(filled());

    assertThat(plan.metadata().state().schemas().schema(1)).isEqualTo(SCHEMA);
    assertThat(plan.metadata().state().schemas().nextId()).isEqualTo(1_000_100);
    assertThat(plan.report().warnings())
        .anyMatch(warning -> warning.contains("jumps from 100 to 1000100"));
  }

  @Test
  void aRecoveryFromBelowTheLevelSkipsIdsWhenTheLevelIsReachedAgain() throws RecoveryRefused {
    MetadataEvent raised = new MetadataEvent.FeatureLevelRaised(FeatureLevel.SCHEMAS);
    MetadataState older = cluster(FeatureLevel.SHARE_GROUPS);
    MetadataState recovered = recover(older).metadata().state();

    assertThat(chunks(recovered).getFirst()[0]).isEqualTo((byte) 11);
    assertThat(MetadataMachine.apply(older, raised).schemas().nextId()).isOne();
    assertThat(MetadataMachine.apply(recovered, raised).schemas().nextId()).isEqualTo(1_000_001);
  }
}
