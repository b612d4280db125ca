package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.table.TableStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The count of rows with a value that does not fit its column.
final class InexactRowsTest {
  private static final String PROPERTY = "floe.inexact-rows";

  @TempDir Path directory;
  private MemoryTopic topic;
  private RestCatalogServer server;

  private void start(String mode) throws Exception {
    topic = new MemoryTopic(directory, 1, "floe.table=" + mode, "floe.table.catalog=lake");
    server = new RestCatalogServer(topic.context.warehouse());
    Files.writeString(
        directory.resolve("lake.properties"), "uri=" + server.uri() + "\ntoken=first-secret");
  }

  @AfterEach
  void stop() throws Exception {
    topic.close();
    server.stop();
  }

  private Table foreign() {
    return server.backend.loadTable(TableIdentifier.of("floe", MemoryTopic.NAME));
  }

  /// Commits a record with this JSON in an integer field.
  private TableStatus.Contents commit(String number) {
    String value =
        "{'schema':{'type':'struct','fields':[{'field':'n','type':'int32'}]},'payload':{'n':%s}}"
            .formatted(number);
    topic.append(0, topic.nowMillis(), "k", value.replace('\'', '"'));
    topic.drain();
    return topic.worker.committed().contents();
  }

  private void commitWithoutTheCount() {
    Map<String, String> summary = new HashMap<>(topic.load().checkpoint.properties());
    summary.remove(PROPERTY);
    AppendFiles append = foreign().newAppend();
    summary.forEach(append::set);
    append.commit();
  }

  @ParameterizedTest
  @ValueSource(strings = {"append", "upsert"})
  void addsUpOverCommitsAndMerges(String mode) throws Exception {
    start(mode);
    topic.limit(1 << 20, 100, 1 << 20, 2);
    assertThat(commit("1").inexactRows()).isZero();
    assertThat(commit("1.5").inexactRows()).isOne();
    assertThat(commit("2").inexactRows()).isOne();
    topic.maintain();

    assertThat(commit("true")).extracting("inexactRows", "errorRows").containsExactly(2L, 0L);
  }

  @Test
  void startsAtZeroInATableOfAnEarlierRelease() throws Exception {
    start("append");
    commit("1");
    commitWithoutTheCount();
    foreign().updateProperties().remove(PROPERTY).commit();

    assertThat(commit("1.5").inexactRows()).isOne();
  }

  @Test
  void survivesACommitOfAnEarlierRelease() throws Exception {
    start("append");
    commit("1.5");
    commitWithoutTheCount();

    assertThat(commit("2.5").inexactRows()).isEqualTo(2);
  }

  @Test
  void followsARollback() throws Exception {
    start("append");
    commit("1");
    long exact = foreign().currentSnapshot().snapshotId();
    commit("1.5");
    foreign().manageSnapshots().rollbackTo(exact).commit();

    assertThat(commit("2").inexactRows()).isOne();
  }
}
