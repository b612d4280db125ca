package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.table.TableException;
import io.floe.model.table.TableChange;
import io.floe.tables.host.TableFailures;
import io.floe.tables.rows.Columns;
import io.floe.tables.work.RestCatalogServer.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.expressions.Expressions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ExternalCatalogTest {
  private static final TableIdentifier ID = TableIdentifier.of("floe", MemoryTopic.NAME);

  @TempDir Path directory;
  private MemoryTopic topic;
  private RestCatalogServer server;

  @BeforeEach
  void start() throws Exception {
    start("append");
  }

  private void start(String mode) throws Exception {
    topic = new MemoryTopic(directory, 1, "floe.table=" + mode, "floe.table.catalog=lake");
    topic.limit(1 << 20, 100, 128 << 20, 2);
    server = new RestCatalogServer(topic.context.warehouse());
    profile("token=first-secret");
  }

  @AfterEach
  void stop() throws Exception {
    topic.close();
    server.stop();
  }

  /// As Windows saves it.
  private void profile(String... lines) throws IOException {
    Files.writeString(
        directory.resolve("lake.properties"),
        "\uFEFFuri = " + server.uri() + " \r\n" + String.join("\r\n", lines));
  }

  private Table foreign() {
    return server.backend.loadTable(ID);
  }

  private void check() {
    topic.context.catalogs().requireUsable("lake", MemoryTopic.NAME, null);
  }

  @Test
  void commitsUpsertsNewColumnsMergesAndExpiry() throws Exception {
    stop();
    start("upsert");
    topic.put(0, "a");
    topic.commitEach("b");
    topic.append(
        0,
        1,
        "a",
        """
        {"schema":{"type":"struct","fields":[{"field":"n","type":"int32"}]},"payload":{"n":5}}""");
    topic.drain();

    topic.skewMillis = MemoryTopic.DAY;
    topic.maintain();
    topic.worker.sweep();

    assertThat(topic.rows(Columns.KEY, "n")).containsExactly("a@5", "b@null");
    assertThat(foreign().snapshots()).hasSize(2);
    assertThat(topic.stored(".parquet")).hasSize(1);
  }

  @Test
  void theCatalogRefusesAWorkerThatWasOvertaken() {
    topic.commitEach("a");
    topic.beforeRead = () -> new TableWorker(topic.context, MemoryTopic.NAME).convert();

    assertThatThrownBy(() -> topic.commitEach("b")).hasMessageContaining("branch main has changed");

    assertThat(topic.rows()).containsExactly("a@0", "b@1");
  }

  @ParameterizedTest
  @EnumSource(names = {"REFUSES_COMMITS", "LOSES_RESPONSES"})
  void theHoldFollowsOnlyAConfirmedCommit(Fault fault) {
    topic.commitEach("a");
    server.fault = fault;
    assertThatThrownBy(() -> topic.commitEach("b")).hasMessageContaining("catalog lake at");
    assertThat(topic.record().offset(0)).isOne();
    assertThat(foreign().snapshots()).hasSize(fault == Fault.LOSES_RESPONSES ? 2 : 1);

    server.fault = Fault.NONE;
    topic.drain();

    assertThat(topic.record().offset(0)).isEqualTo(2);
    assertThat(topic.rows()).containsExactly("a@0", "b@1");
  }

  @Test
  void offsetsSurviveAnotherEnginesExpiry() {
    topic.commitEach("a");
    server.fault = Fault.LOSES_RESPONSES;
    assertThatThrownBy(() -> topic.commitEach("b")).hasMessageContaining("catalog lake at");
    server.fault = Fault.NONE;
    foreign().rewriteManifests().clusterBy(_ -> 0).commit();
    foreign().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
    assertThat(foreign().snapshots()).hasSize(1);

    topic.commitEach("c");

    assertThat(topic.rows()).containsExactly("a@0", "b@1", "c@2");
  }

  @Test
  void aRolledBackTableGetsItsRecordsAgain() {
    topic.commitEach("a", "b");
    foreign().manageSnapshots().rollbackTo(foreign().currentSnapshot().parentId()).commit();

    topic.drain();

    assertThat(topic.rows()).containsExactly("a@0", "b@1");
  }

  @Test
  void aRollbackKeepsWarningsAndConvertedColumns() throws Exception {
    stop();
    start("debezium");
    MemorySource source = new MemorySource(topic);
    source.columns("a int32", "z int32");
    source.put(1, 1, 0);
    topic.drain();
    long first = foreign().currentSnapshot().snapshotId();
    source.columns("b string", "z int32", "c int32=5");
    source.put(2, "two", 0, 5);
    topic.drain();
    foreign().manageSnapshots().rollbackTo(first).commit();

    topic.drain();

    assertThat(topic.rows("b", "c")).containsExactly("1@null", "two@5");
    assertThat(topic.verify()).isEmpty();
    assertThat(topic.worker.committed().contents().warnings())
        .singleElement()
        .asString()
        .contains("column c was added with a default");
  }

  private void deleteByEquality() {
    DeleteFile deletes =
        FileMetadata.deleteFileBuilder(foreign().spec())
            .ofEqualityDeletes(2)
            .withPartition(topic.load().files().getFirst().data().partition())
            .withPath("s3://lake/deletes.parquet")
            .withRecordCount(1)
            .withFileSizeInBytes(1)
            .build();
    foreign().newRowDelta().addDeletes(deletes).commit();
  }

  @Test
  void rowsThatAnotherEngineDeletedAreNotMergedBack() {
    topic.commitEach("a", "b");
    deleteByEquality();

    assertThat(topic.worker.maintain()).isFalse();
  }

  @Test
  void aConversionWaitsForAFileWithAnotherEnginesDeletes() {
    String value =
        """
        {"schema":{"type":"struct","fields":[{"field":"n","type":"%s"}]},"payload":{"n":5}}""";
    topic.append(0, 1, "a", value.formatted("int32"));
    topic.drain();
    deleteByEquality();
    topic.append(0, 1, "b", value.formatted("double"));

    assertThat(topic.drain()).isLessThan(5);
    assertThat(topic.record().offset(0)).isEqualTo(2);
    assertThat(topic.worker.committed().contents().warnings())
        .singleElement()
        .asString()
        .contains("converted: n;");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no longer has",
        "another table",
        "replaced its contents",
        "partitioning",
        "column _key",
        "format 3",
        "moved"
      })
  void aTableThatWasChangedElsewhereStops(String problem) {
    topic.commitEach("a");
    Table table = foreign();
    switch (problem) {
      case "no longer has" -> server.backend.dropTable(ID, false);
      case "another table" -> {
        server.backend.dropTable(ID, false);
        server.backend.createTable(ID, Columns.INITIAL);
      }
      case "replaced its contents" -> {
        var replace =
            server.backend.newReplaceTableTransaction(ID, table.schema(), table.spec(), false);
        replace.newAppend().commit();
        replace.commitTransaction();
      }
      case "partitioning" -> table.updateSpec().addField(Columns.PARTITION).commit();
      case "column _key" -> table.updateSchema().deleteColumn(Columns.KEY).commit();
      case "format 3" -> table.updateProperties().set("format-version", "3").commit();
      default -> table.updateLocation().setLocation("s3://lake/elsewhere").commit();
    }

    assertThatThrownBy(topic::drain)
        .hasMessageContaining(problem)
        .matches(e -> TableFailures.isStop((TableException) e));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDropRemovesOnlyItsOwnEntry(boolean isReplaced) {
    topic.commitEach("a");
    assertThatThrownBy(this::check).hasMessage("catalog lake already has a table floe.t");
    if (isReplaced) {
      server.backend.dropTable(ID, false);
      server.backend.createTable(ID, Columns.INITIAL);
    }
    topic.edit(draft -> draft.removeTopic(topic.state.topic(MemoryTopic.NAME)));
    topic.apply(new TableChange.BeginDrop(MemoryTopic.NAME, topic.record().version()));

    topic.worker.finishDrop();

    assertThat(server.backend.tableExists(ID)).isEqualTo(isReplaced);
    assertThat(topic.stored("")).hasSize(isReplaced ? 1 : 0);
  }

  @Test
  void aProfileChoosesTheNamespaceAndLeavesMaintenanceToTheCatalog() throws IOException {
    profile("token=first-secret", "floe.maintenance=false", "floe.namespace=raw.events");
    topic.skewMillis = MemoryTopic.DAY;
    topic.commitEach("a", "b", "c");

    assertThat(topic.worker.maintain()).isFalse();
    assertThat(server.backend.loadTable(TableIdentifier.of("raw", "events", "t")).snapshots())
        .hasSize(3);
  }

  @Test
  void aRefusedLoginIsNamedWithoutItsSecretAndANewOneNeedsNoRestart() throws IOException {
    check();
    server.token = "client-credentials-token:sub=floe";
    assertThatThrownBy(this::check).hasMessageEndingWith("Not authorized: bad Bearer [hidden]");

    profile(
        "credential=floe:second-secret", "oauth2-server-uri=" + server.uri() + "v1/oauth/tokens");
    topic.commitEach("a");

    assertThat(topic.rows()).containsExactly("a@0");
  }

  @ParameterizedTest
  @CsvSource({
    "io-impl=x, unsupported property io-impl",
    "rest.auth.type=sigv4, must be none|basic|oauth2",
    "uri=http://u:hunter2@localhost, without a user",
    "hunter2, a line without a value"
  })
  void aWrongProfileIsNamed(String line, String problem) throws IOException {
    profile(line);

    assertThatThrownBy(this::check)
        .hasMessageContaining(problem)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void aHangingCatalogTimesOut() throws IOException {
    profile("rest.client.socket-timeout-ms=100");
    server.fault = Fault.HANGS;

    assertThatThrownBy(topic::drain).hasMessageContaining("timed out");
  }

  @Test
  void aStopEndsTheWaitForAHangingCatalog() throws IOException {
    profile("rest.client.socket-timeout-ms=3600000");
    server.fault = Fault.HANGS;
    var _ = server.hanging.thenRun(topic::close);

    assertThatThrownBy(topic::drain).hasMessageContaining("catalog lake at");
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 419})
  void anExpiredTokenIsReplacedByANewLogin(int status) throws IOException {
    server.token = "client-credentials-token:sub=floe";
    profile(
        "credential=floe:secret",
        "oauth2-server-uri=" + server.uri() + "v1/oauth/tokens",
        "token-refresh-enabled=false");
    topic.commitEach("a");
    server.expiredStatus = status;
    assertThatThrownBy(() -> topic.commitEach("b")).hasMessageContaining("expired");

    topic.drain();

    assertThat(topic.rows()).containsExactly("a@0", "b@1");
  }

  @ParameterizedTest
  @CsvSource({
    "min-snapshots-to-keep, 3, 4",
    "max-snapshot-age-ms, 172800000, 5",
    "max-snapshot-age-ms, 43200000, 2"
  })
  void expiryKeepsWhatTheTablesPropertiesRetain(String name, String value, int snapshots) {
    topic.commitEach("a", "b", "c", "d");
    foreign().updateProperties().set("history.expire." + name, value).commit();
    topic.skewMillis = MemoryTopic.DAY;

    topic.commitEach("e");

    assertThat(foreign().snapshots()).hasSize(snapshots);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void expiryKeepsWhatABranchRetains(boolean isByAge) {
    topic.commitEach("a", "b", "c");
    var branch = foreign().manageSnapshots().createBranch("audit");
    (isByAge
            ? branch.setMaxSnapshotAgeMs("audit", 2 * MemoryTopic.DAY)
            : branch.setMinSnapshotsToKeep("audit", 3))
        .commit();
    topic.commitEach("d", "e");
    topic.skewMillis = MemoryTopic.DAY;

    topic.commitEach("f");

    assertThat(foreign().snapshots())
        .extracting(Snapshot::sequenceNumber)
        .containsExactly(1L, 2L, 3L, 5L, 6L);
  }

  @Test
  void theTablesAgeLimitKeepsASnapshotThatWasRolledBack() {
    topic.commitEach("a", "b");
    foreign().updateProperties().set("history.expire.max-snapshot-age-ms", "172800000").commit();
    foreign().manageSnapshots().rollbackTo(foreign().currentSnapshot().parentId()).commit();
    topic.drain();
    topic.skewMillis = MemoryTopic.DAY;

    topic.commitEach("c");

    assertThat(foreign().snapshots()).hasSize(4);
  }

  @Test
  void anInvalidRetentionPropertyExpiresNothingAndFailsOnlyMaintenance() {
    topic.commitEach("a", "b");
    foreign().updateProperties().set("history.expire.max-snapshot-age-ms", "30d").commit();
    topic.skewMillis = MemoryTopic.DAY;

    topic.commitEach("c");

    assertThat(foreign().snapshots()).hasSize(3);
    assertThatThrownBy(topic.worker::sweep)
        .hasMessageContaining("max-snapshot-age-ms is not a number");
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void aTableContinuesOnceItsPartitioningIsRestored(String mode) throws Exception {
    stop();
    start(mode);
    topic.commitEach("a");
    foreign().updateSpec().addField(Columns.PARTITION).commit();
    assertThatThrownBy(() -> topic.commitEach("b")).hasMessageContaining("undo that");
    foreign().updateSpec().removeField(Columns.PARTITION).commit();

    topic.drain();
    topic.commitEach("c");
    topic.skewMillis = MemoryTopic.DAY;
    topic.maintain();
    topic.worker.sweep();

    assertThat(topic.rows()).containsExactly("a@0", "b@1", "c@2");
    assertThat(topic.load().files()).hasSize(1);
    assertThat(topic.verify()).isEmpty();
  }

  @Test
  void aLiveFileWithAnotherPartitioningStopsTheTable() {
    topic.commitEach("a");
    String day = foreign().spec().fields().getFirst().name();
    foreign().updateSpec().removeField(day).commit();
    DataFile file =
        DataFiles.builder(foreign().spec())
            .withPath("s3://lake/other.parquet")
            .withRecordCount(1)
            .withFileSizeInBytes(1)
            .build();
    foreign().newAppend().appendFile(file).commit();
    foreign().updateSpec().addField(day, Expressions.day(Columns.TIMESTAMP)).commit();
    assertThatThrownBy(() -> topic.commitEach("b"))
        .hasMessageContaining("files with another partitioning")
        .matches(e -> TableFailures.isStop((TableException) e));

    foreign().newDelete().deleteFile(file).commit();
    topic.drain();
    topic.maintain();

    assertThat(topic.rows()).containsExactly("a@0", "b@1");
    assertThat(topic.load().files()).hasSize(1);
  }

  @Test
  void theAdviceForFormat3KeepsTheRows() {
    topic.commitEach("a");
    foreign().updateProperties().set("format-version", "3").commit();

    assertThatThrownBy(topic::drain)
        .hasMessageContaining("drop --keep-files")
        .hasMessageNotContaining("undo");
  }

  @ParameterizedTest
  @CsvSource({
    "s3://lake/base/floe, s3://lake/base/floe/t-",
    "s3://lake/base/floe/, s3://lake/base/floe/t-",
    "s3://lake/, s3://lake/t-",
    "s3://lakeside/floe, s3://lake/t-",
    "s3://lake/../floe, s3://lake/t-"
  })
  void aTableLiesBelowItsNamespaceIfTheStoreContainsThat(String namespace, String start) {
    server.backend.createNamespace(ID.namespace(), Map.of("location", namespace));
    topic.store.objects.put("base/floe/neighbour/data/000000000001-floe-x.parquet", new byte[1]);
    topic.commitEach("a");
    assertThat(foreign().location()).startsWith(start).isEqualTo(topic.record().location());

    topic.worker.sweep();
    drop();

    assertThat(topic.stored("")).singleElement().asString().contains("neighbour");
  }

  @Test
  void noTableLiesInsideAnother() {
    topic.commitEach("a");
    server.backend.setProperties(ID.namespace(), Map.of("location", topic.record().location()));

    assertThat(topic.context.catalogs().newLocation("lake", "u", List.of(topic.record())))
        .startsWith("s3://lake/u-");
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void aCatalogThatChoosesLocationsRegistersTheTableAtFloes(String mode) throws Exception {
    stop();
    start(mode);
    server.choosesLocations = true;
    topic.commitEach("a", "b", "c");
    topic.skewMillis = MemoryTopic.DAY;
    topic.maintain();
    topic.worker.sweep();

    assertThat(topic.rows()).containsExactly("a@0", "b@1", "c@2");
    assertThat(foreign().location()).isEqualTo(topic.record().location());

    drop();
    assertThat(server.backend.tableExists(ID)).isFalse();
    assertThat(topic.stored("")).isEmpty();
  }

  @Test
  void aLateRegistrationLeavesAnotherWorkersTable() {
    server.choosesLocations = true;
    topic.put(0, "a");
    server.afterStaging =
        () -> {
          server.afterStaging = () -> {};
          var _ = new TableWorker(topic.context, MemoryTopic.NAME).convert();
        };
    assertThatThrownBy(topic::drain).hasMessageContaining("already exists");

    topic.commitEach("b");

    assertThat(topic.rows()).containsExactly("a@0", "b@1");
    assertThat(foreign().snapshots()).hasSize(2);
  }

  @Test
  void aRegistrationWhoseResponseWasLostIsFound() {
    server.choosesLocations = true;
    server.afterStaging = () -> server.fault = Fault.LOSES_RESPONSES;
    assertThatThrownBy(topic::drain).hasMessageContaining("catalog lake at");
    assertThat(server.backend.tableExists(ID)).isTrue();
    server.fault = Fault.NONE;

    topic.commitEach("a");

    assertThat(topic.rows()).containsExactly("a@0");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 406, 500, 501})
  void aCatalogThatCannotStageATableCreatesIt(int status) {
    server.stagingStatus = status;

    topic.commitEach("a");

    assertThat(topic.rows()).containsExactly("a@0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOutageDuringStagingCreatesNoMisplacedTable(boolean isTimeout) throws IOException {
    profile("token=first-secret", "rest.client.socket-timeout-ms=1000");
    server.choosesLocations = true;
    server.afterStaging = server::hang;
    server.stagingStatus = isTimeout ? 0 : 503;
    assertThatThrownBy(topic::drain).hasMessageContaining("catalog lake at");
    assertThat(server.backend.tableExists(ID)).isFalse();
    server.afterStaging = () -> {};
    server.stagingStatus = 0;
    profile("token=first-secret");

    topic.commitEach("a");

    assertThat(topic.rows()).containsExactly("a@0");
  }

  @Test
  void aTableAtAnotherLocationStopsAndItsDropDeletesNothingThere() {
    server.choosesLocations = true;
    server.stagingStatus = 406;
    assertThatThrownBy(topic::drain)
        .hasMessageContaining("needs a catalog that accepts a table's location")
        .matches(e -> TableFailures.isStop((TableException) e));

    drop();

    assertThat(server.backend.tableExists(ID)).isFalse();
    assertThat(topic.stored("")).singleElement().asString().startsWith("default/");
  }

  private void drop() {
    topic.edit(draft -> draft.removeTopic(topic.state.topic(MemoryTopic.NAME)));
    topic.apply(new TableChange.BeginDrop(MemoryTopic.NAME, topic.record().version()));
    topic.worker.finishDrop();
  }
}
