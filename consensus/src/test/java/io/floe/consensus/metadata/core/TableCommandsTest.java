package io.floe.consensus.metadata.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.CreatePartitions;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The topic `orders` has a registered upsert table.
final class TableCommandsTest {
  private static final TopicId ID = MetadataFixture.topicId(1);
  private final MetadataFixture log = MetadataFixture.ofNodes(1);

  @BeforeEach
  void registerTable() {
    log.accept(RaiseFeatureLevel.supportedByAll(log.state, FeatureLevel.RELEASE_0_4));
    log.createTopic(1, "orders", 2, 1, settings("floe.table=upsert"));
    log.accept(register(1, TableMode.UPSERT, "", "s3://b/1"));
  }

  private static SortedMap<String, String> settings(String text) {
    SortedMap<String, String> settings = new TreeMap<>();
    for (String setting : text.split(";", -1)) {
      settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
    }
    return settings;
  }

  private static TableCommand register(int topic, TableMode mode, String catalog, String location) {
    return new TableCommand(
        new TableChange.Create(MetadataFixture.topicId(topic), mode, catalog, location));
  }

  private static MetadataCommand create(String name, int partitions, String settings) {
    return new CreateTopic(MetadataFixture.topicId(2), name, partitions, 1, settings(settings));
  }

  private static MetadataCommand alter(String text) {
    return new AlterTopicConfigs(
        ID,
        -1,
        settings(text).entrySet().stream()
            .map(each -> new ConfigChange(each.getKey(), each.getValue()))
            .toList());
  }

  private static MetadataCommand setDefault(String name, @Nullable String value) {
    return new AlterBrokerSettings(null, List.of(new ConfigChange(name, value)));
  }

  private MetadataCommand file(String text) {
    return new DeclareTopicDefaults(log.state.node(new NodeId(0)).writer(), settings(text));
  }

  private TableRecord table() {
    return log.state.tables().byName().get("orders");
  }

  private TableCommand commit() {
    return new TableCommand(
        new TableChange.Commit("orders", table().version(), "m", List.of(3L, 4L)));
  }

  private TableCommand beginDrop() {
    return new TableCommand(new TableChange.BeginDrop("orders", table().version()));
  }

  private TableCommand forget() {
    return new TableCommand(new TableChange.Forget("orders", table().version()));
  }

  private void refuse(MetadataCommand command, String why) {
    assertThat(log.refuse(command).message()).contains(why);
  }

  @Test
  void onlyOneCommitOfAVersionApplies() {
    TableCommand commit = commit();
    log.accept(commit);
    assertThat(table().offsets()).containsExactly(3L, 4L);
    assertThat(table().metadataLocation()).isEqualTo("m");
    refuse(commit, "is at version");
  }

  @Test
  void aLateCommitDoesNotReachALaterTableOfTheSameName() {
    TableCommand late = commit();
    log.accept(new MetadataCommand.DeleteTopic(ID));
    log.accept(create("orders", 1, "floe.table=append"));
    refuse(register(2, TableMode.APPEND, "", "s3://b/2"), "exists already");
    log.accept(forget());
    refuse(late, "does not exist");
    log.accept(register(2, TableMode.APPEND, "", "s3://b/2"));
    refuse(late, "is at version");
  }

  @Test
  void theTableOfAnEarlierTopicReleasesNothing() {
    log.accept(commit());
    log.accept(new MetadataCommand.DeleteTopic(ID));
    log.accept(create("orders", 1, "floe.table=append"));
    assertThat(log.state.tables().heldFrom(log.topic("orders"), 0)).isZero();
  }

  @Test
  void registersOnlyWhatTheTopicAsksFor() {
    refuse(register(2, TableMode.APPEND, "", "s3://b/2"), "does not exist");
    log.accept(create("other", 1, "floe.table=append"));
    refuse(register(2, TableMode.UPSERT, "", "s3://b/2"), "have changed");
    refuse(register(2, TableMode.APPEND, "lake", "s3://b/2"), "have changed");
    refuse(register(2, TableMode.APPEND, "", "s3://b/1"), "same location");
  }

  @Test
  void aDropNeedsTheTableOffAndEndsItsCommits() {
    refuse(beginDrop(), "floe.table=off");
    refuse(forget(), "floe.table=off");
    log.accept(alter("floe.table=off"));
    log.accept(beginDrop());
    refuse(commit(), "being dropped");
    refuse(
        new TableCommand(new TableChange.Adopt("orders", table().version(), "m", List.of())),
        "being dropped");
    refuse(alter("floe.table=upsert"), "being dropped");
    log.accept(forget());
    log.accept(alter("floe.table=append"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"floe.table=append", "floe.table=upsert;floe.table.catalog=lake"})
  void modeAndCatalogAreFixed(String change) {
    refuse(alter(change), "floe table drop orders");
    log.accept(alter("floe.table=off"));
    refuse(alter(change), "floe table drop orders");
    log.accept(alter("floe.table=upsert"));
  }

  @Test
  void aKeyedTableKeepsItsPartitionsAlsoWhileItIsOff() {
    var grow = new CreatePartitions(ID, 2, 3);
    refuse(grow, "partition and key");
    log.accept(alter("floe.table=off"));
    refuse(grow, "partition and key");
    log.accept(forget());
    log.accept(grow);
  }

  @Test
  void aTableHasAtMostAThousandPartitions() {
    refuse(create("wide", 1001, "floe.table=append"), "the limit is 1000");
    log.accept(create("wide", 999, "floe.table=append"));
    TopicId wide = log.topic("wide").id();
    log.accept(new CreatePartitions(wide, 999, 1000));
    refuse(new CreatePartitions(wide, 1000, 1001), "the limit is 1000");
    log.accept(alter("floe.table=off"));
    log.accept(forget());
    log.accept(new CreatePartitions(ID, 2, 1001));
    refuse(alter("floe.table=append"), "the limit is 1000");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "__consumer_offsets|floe.table=append|is internal",
        "__consumer_offsets|floe.schema.validation=id|is internal",
        "t|floe.table=append;floe.durability=written|reuses offsets",
        "t|floe.table=debezium;floe.table.retention.ms=0|only for append",
        "t|floe.table.catalog=../lake|must name a profile",
        "t|floe.table.catalog=a/b|must name a profile",
        "t|floe.schema.subjects=a,,b|empty subject",
        "t|floe.schema.subjects=a\tb|control character"
      })
  void refusesSettingsThatCannotWork(String topic, String settings, String why) {
    refuse(create(topic, 1, settings), why);
  }

  @Test
  void subjectsAreBoundedAndKeepTheirInnerSpaces() {
    refuse(alter("floe.schema.subjects=a" + ",a".repeat(32)), "at most 32");
    refuse(alter("floe.schema.subjects=" + "a".repeat(1025)), "at most 1024");
    log.accept(alter("floe.schema.subjects= my orders , b"));
    assertThat(TableConfigs.subjects(log.topic("orders"))).containsExactly("my orders", "b");
  }

  @Test
  void aTableNeverBecomesWritten() {
    refuse(alter("floe.durability=written"), "reuses offsets");
    refuse(setDefault("floe.durability", "written"), "reuses offsets");
    log.accept(file("floe.durability=written;log.retention.ms=5"));
    assertThat(log.state.topicDefaults()).containsOnlyKeys("retention.ms");
    log.accept(alter("floe.durability=synced"));
    log.accept(file("floe.durability=written"));
    refuse(create("t", 1, "floe.table=append"), "reuses offsets");
  }

  @Test
  void anIndexedTopicDoesNotInheritWrittenFromAFileEither() {
    log.accept(RaiseFeatureLevel.supportedByAll(log.state, FeatureLevel.HIGHEST));
    log.accept(alter("floe.durability=synced"));
    log.accept(create("users", 1, "floe.keys=indexed"));
    log.accept(file("floe.durability=written;log.retention.ms=5"));
    assertThat(log.state.topicDefaults()).containsOnlyKeys("retention.ms");
  }

  @Test
  void tablesAndCatalogsHaveNoDefault() {
    refuse(setDefault("floe.table", "append"), "for each topic");
    refuse(file("floe.table.catalog=lake"), "for each topic");
    log.accept(setDefault("floe.schema.validation", "id"));
  }

  @Test
  void belowTheirLevelTheSettingsAreAsUnknownAsToAnOlderNode() {
    MetadataFixture older = MetadataFixture.ofNodes(1);
    older.accept(RaiseFeatureLevel.supportedByAll(older.state, FeatureLevel.MIRRORS));
    assertThat(older.refuse(commit()).message()).contains("needs feature level 11");
    for (TopicConfig config : TableConfigs.ALL) {
      String name = config.name();
      assertThat(older.refuse(create("t", 1, name + "=off")).message())
          .isEqualTo("topic config " + name + " is unknown");
      assertThat(older.refuse(setDefault(name, null)).message())
          .isEqualTo(name + " is not a setting that can be changed at run time");
      assertThat(older.refuse(file(name + "=off")).message())
          .isEqualTo(name + " is no topic default");
    }
  }

  @Test
  void aChangeThatCannotBeStoredCannotBeMade() {
    assertThatThrownBy(() -> new TableChange.Commit("t", 1, "m".repeat(70_000), List.of()))
        .hasMessageContaining("70000 characters");
    assertThatThrownBy(() -> new TableChange.Adopt("t", 1, "m", List.of(-1L)))
        .hasMessageContaining("negative");
  }

  @Test
  void aSnapshotKeepsItsTablesAndNoticesAMissingChunk() {
    for (int i = 2; i < 60; i++) {
      log.createTopic(i, "t" + i, 1, 1, settings("floe.table=append"));
      log.accept(register(i, TableMode.APPEND, "", i + "x".repeat(4_000)));
    }
    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(log.state, chunks::add);
    var whole = new MetadataSnapshot.Assembler();
    chunks.forEach(whole::add);
    assertThat(whole.done().tables()).isEqualTo(log.state.tables());
    chunks.remove(1);
    assertThatThrownBy(() -> chunks.forEach(new MetadataSnapshot.Assembler()::add))
        .hasMessageContaining("a chunk is missing");
  }
}
