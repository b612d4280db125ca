package io.floe.tables.work;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.TopicSpec;
import io.floe.api.jobs.StopSignal;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.TableCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.schema.SchemaState;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableRecord;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.schemas.SchemaCache;
import io.floe.tables.catalog.Catalogs;
import io.floe.tables.files.LiveFile;
import io.floe.tables.host.TableFailures;
import io.floe.tables.host.TableHost;
import io.floe.tables.host.Warehouse;
import io.floe.tables.rows.Columns;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.FileScanTask;

/// One topic with a table: its log in memory, the real metadata state machine, and a store with
/// faults.
public final class MemoryTopic implements TableHost, AutoCloseable {
  public static final String NAME = "t";
  static final long DAY = Duration.ofDays(1).toMillis();
  private static final TopicId ID = TopicSpec.of(NAME, 1, 1, Map.of()).id();

  public final MemoryStore store = new MemoryStore();
  public TableContext context;
  public long skewMillis;
  boolean isClockConfirmed = true;
  MetadataState state = MetadataState.EMPTY;
  TableWorker worker;
  final Map<Integer, Read> obstacles = new HashMap<>();
  final List<AbortedTransaction> aborts = new ArrayList<>();
  boolean hasQuorum = true;

  /// Runs once, before the next read.
  Runnable beforeRead = () -> {};

  Function<TableChange, String> onChange = this::apply;
  private final Map<Integer, List<ByteBuffer>> log = new HashMap<>();
  private final long startMillis = System.currentTimeMillis();

  /// @param directory for profiles and the spool
  /// @param settings as `name=value`
  public MemoryTopic(Path directory, int partitions, String... settings) {
    SortedMap<String, String> configs = new TreeMap<>();
    Stream.of(settings)
        .map(each -> each.split("=", 2))
        .forEach(each -> configs.put(each[0], each[1]));
    run(new MetadataCommand.FoundCluster("first", FeatureLevel.HIGHEST));
    run(
        new MetadataCommand.RegisterNode(
            new NodeRecord(
                new NodeId(1),
                new StoreIncarnation(1),
                new ProcessIncarnation(1),
                "localhost",
                1,
                null,
                "",
                0,
                false,
                List.of())));
    assertThat(run(new MetadataCommand.CreateTopic(ID, NAME, partitions, 1, configs))).isNull();
    var warehouse =
        new Warehouse(store, "s3://lake/", directory.resolve("spool"), new StopSignal());
    context =
        new TableContext(
            this,
            warehouse,
            new Catalogs(warehouse, directory),
            new SchemaCache(),
            TableContext.Limits.DEFAULT);
    worker = new TableWorker(context, NAME);
  }

  public void limit(long roundBytes, int keys, long fileBytes, int mergeFiles) {
    context =
        new TableContext(
            this,
            context.warehouse(),
            context.catalogs(),
            context.schemas(),
            new TableContext.Limits(roundBytes, keys, fileBytes, mergeFiles));
    worker = new TableWorker(context, NAME);
  }

  private String run(MetadataCommand command) {
    Decision decision = MetadataMachine.decide(state, command);
    if (decision instanceof Decision.Refused refused) {
      return refused.refusal().message();
    }
    ((Decision.Accepted) decision)
        .events()
        .forEach(event -> state = MetadataMachine.apply(state, event));
    return null;
  }

  String apply(TableChange change) {
    return run(new TableCommand(change));
  }

  void edit(Consumer<MetadataState.Draft> change) {
    MetadataState.Draft draft = state.draft();
    change.accept(draft);
    state = draft.done();
  }

  List<ByteBuffer> log(int partition) {
    return log.computeIfAbsent(partition, _ -> new ArrayList<>());
  }

  /// Appends a record for each key, whose value is its offset.
  public void put(int partition, String... keys) {
    for (String key : keys) {
      append(partition, startMillis, key, "{\"n\":" + log(partition).size() + "}");
    }
  }

  void append(int partition, long timestamp, String key, String value) {
    log(partition).add(batch(partition).append(timestamp, bytes(key), bytes(value)).build());
  }

  BatchBuilder batch(int partition) {
    return new BatchBuilder(Compression.NONE, 100).begin(log(partition).size());
  }

  static ByteBuffer bytes(String text) {
    return text == null ? null : ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  /// Appends to partition 0, with a commit for each key.
  void commitEach(String... keys) {
    for (String key : keys) {
      put(0, key);
      drain();
    }
  }

  /// Returns the number of rounds.
  int drain() {
    int rounds = 1;
    while (worker.convert().hasBacklog()) {
      rounds++;
    }
    return rounds;
  }

  void maintain() {
    for (int commits = 0; worker.maintain(); commits++) {
      assertThat(commits).isLessThan(100);
    }
  }

  public TableRecord record() {
    return context.table(NAME);
  }

  TableVersion load() {
    return TableVersion.load(context, record());
  }

  List<String> verify() {
    Verification.Result result = verification();
    assertThat(result.warnings()).isEmpty();
    return result.problems();
  }

  Verification.Result verification() {
    return Verification.run(context, NAME, _ -> {});
  }

  /// As `key@offset`.
  List<String> rows() {
    return rows(Columns.KEY, Columns.OFFSET);
  }

  /// Iceberg's own planning decides which deletes apply.
  List<String> rows(String... columns) {
    TableVersion table = load();
    List<String> rows = new ArrayList<>();
    for (FileScanTask task : table.updates().newScan().planFiles()) {
      table.parquet.scanLive(
          new LiveFile(task.file(), task.deletes(), false),
          table.parquet.columns(columns),
          row ->
              rows.add(
                  IntStream.range(0, columns.length)
                      .mapToObj(i -> row.get(i, Object.class))
                      .map(
                          value ->
                              String.valueOf(
                                  value instanceof ByteBuffer bytes ? UTF_8.decode(bytes) : value))
                      .collect(Collectors.joining("@"))));
    }
    return rows.stream().sorted().toList();
  }

  List<String> stored(String suffix) {
    return store.objects.keySet().stream().filter(key -> key.endsWith(suffix)).toList();
  }

  @Override
  public MetadataState metadata() {
    return state;
  }

  @Override
  public String change(TableChange change) {
    return onChange.apply(change);
  }

  @Override
  public List<Long> ends(TopicRecord topic) {
    return topic.partitions().stream().map(each -> (long) log(each.index()).size()).toList();
  }

  @Override
  public Read read(PartitionId partition, long offset) {
    Runnable once = beforeRead;
    beforeRead = () -> {};
    once.run();
    Read obstacle = obstacles.get(partition.index());
    if (obstacle instanceof Unavailable
        || (obstacle instanceof Lost lost && offset < lost.nextOffset())) {
      return obstacle;
    }
    ByteBuffer batch = log(partition.index()).get((int) offset).slice();
    return new Batches(BatchHeader.nextOffset(batch, 0), aborts, batch);
  }

  @Override
  public SchemaState latestSchemas() {
    if (!hasQuorum) {
      throw TableFailures.unavailable("no quorum");
    }
    return state.schemas();
  }

  @Override
  public boolean isClockConfirmed() {
    return isClockConfirmed;
  }

  @Override
  public long nowMillis() {
    return System.currentTimeMillis() + skewMillis;
  }

  @Override
  public void close() {
    context.catalogs().close();
  }
}
