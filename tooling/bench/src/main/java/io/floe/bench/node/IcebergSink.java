package io.floe.bench.node;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.adminclient.ClusterConnection;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.tables.OrderConverter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A Connect worker in which Iceberg's sink appends the topics `sink-*` to a table in a directory.
final class IcebergSink implements AutoCloseable {
  static final String TOPIC_PREFIX = "sink-";
  static final int INTERVAL_MILLIS = 3_000;

  private static final ObjectMapper JSON = new ObjectMapper();

  private static final String WORKER =
      """
      bootstrap.servers=@bootstrap
      listeners=http://127.0.0.1:0
      plugin.discovery=service_load
      offset.storage.file.filename=@directory/offsets
      key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
      value.converter=@converter
      consumer.isolation.level=read_committed
      consumer.max.poll.records=5000
      offset.flush.interval.ms=500
      """;

  /// Its table has the positions and the partitioning of Floe's. The raw file system writes no
  /// checksum files.
  private static final String CONNECTOR =
      """
      name=orders
      connector.class=org.apache.iceberg.connect.IcebergSinkConnector
      tasks.max=1
      topics.regex=sink-.*
      transforms=position
      transforms.position.type=org.apache.kafka.connect.transforms.InsertField$Value
      transforms.position.partition.field=kafka_partition
      transforms.position.offset.field=kafka_offset
      transforms.position.timestamp.field=kafka_timestamp
      iceberg.tables=bench.orders
      iceberg.tables.auto-create-enabled=true
      iceberg.tables.default-partition-by=day(kafka_timestamp)
      iceberg.catalog.type=hadoop
      iceberg.catalog.warehouse=file://@directory
      iceberg.hadoop.fs.file.impl=org.apache.hadoop.fs.RawLocalFileSystem
      iceberg.kafka.bootstrap.servers=@bootstrap
      iceberg.control.commit.interval-ms=@interval
      iceberg.control.commit.timeout-ms=10000
      """;

  private static final String LOGGING =
      """
      <configuration>
        <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%level %logger{0}: %msg%n%ex{3}</pattern></encoder>
        </appender>
        <root level="WARN"><appender-ref ref="out"/></root>
      </configuration>
      """;

  private final Path directory;
  private final JavaProcess worker;
  private int version;
  private long rows;

  IcebergSink(BenchContext context, FloeServer node) throws IOException {
    Path jars = context.home().resolve("target/applications/iceberg-sink");
    if (!Files.exists(jars.resolve("pom.xml"))) {
      throw new BenchException(
          "Iceberg's sink is not in " + jars + "; ./floe bench tables resolves it");
    }
    try (ClusterConnection connection = ClusterConnection.connect(node.bootstrap())) {
      var _ = connection.topics().create("control-iceberg", 1, 1, Map.of());
    }
    directory = context.scratch().directory("sink");
    List<String> flags = new ArrayList<>(List.of(FloeServer.FLAGS.split(" ", -1)));
    flags.add("-Dlogback.configurationFile=" + write("logback.xml", LOGGING, node));
    worker =
        JavaProcess.start(
            "Connect",
            flags,
            jars.resolve("*")
                + File.pathSeparator
                + context.home().resolve("tooling/bench/target/classes"),
            "org.apache.kafka.connect.cli.ConnectStandalone",
            List.of(
                write("worker.properties", WORKER, node),
                write("sink.properties", CONNECTOR, node)),
            directory.resolve("output.log"));
  }

  private String write(String name, String template, FloeServer node) throws IOException {
    String text =
        template
            .replace("@bootstrap", node.bootstrap())
            .replace("@converter", OrderConverter.class.getName())
            .replace("@interval", Integer.toString(INTERVAL_MILLIS))
            .replace("@directory", directory.toString());
    return Files.writeString(directory.resolve(name), text).toString();
  }

  long pid() {
    return worker.pid();
  }

  /// The rows that it has committed.
  long rows() throws IOException {
    if (!worker.isAlive()
        || Files.readString(directory.resolve("output.log")).contains("ERROR WorkerTask")) {
      throw new BenchException("Iceberg's sink has failed:" + worker.tail());
    }
    while (Files.exists(metadata(version + 1))) {
      rows = TableTopic.rowsOf(JSON.readTree(metadata(++version).toFile()));
    }
    return rows;
  }

  private Path metadata(int number) {
    return directory.resolve("bench/orders/metadata/v" + number + ".metadata.json");
  }

  @Override
  public void close() {
    Children.end(worker.handle(), 0);
  }
}
