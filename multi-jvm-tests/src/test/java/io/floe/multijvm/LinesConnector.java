package io.floe.multijvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

/// A source connector for Kafka Connect that copies the lines of `file` into `topic`. Its source
/// offset is the number of lines that it has copied.
public final class LinesConnector extends SourceConnector {

  private Map<String, String> settings;

  @Override
  public void start(Map<String, String> settings) {
    this.settings = settings;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return LinesTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int tasksMax) {
    return List.of(settings);
  }

  @Override
  public void stop() {}

  @Override
  public ConfigDef config() {
    return new ConfigDef();
  }

  @Override
  public String version() {
    return "1";
  }

  /// Reads the file again at each poll.
  public static final class LinesTask extends SourceTask {

    private static final Map<String, String> SOURCE = Map.of("source", "file");

    private Path file;
    private String topic;
    private int copied;

    @Override
    public void start(Map<String, String> settings) {
      file = Path.of(settings.get("file"));
      topic = settings.get("topic");
      Map<String, Object> offset = context.offsetStorageReader().offset(SOURCE);
      copied = offset == null ? 0 : ((Number) offset.get("lines")).intValue();
    }

    @Override
    public List<SourceRecord> poll() throws InterruptedException {
      Thread.sleep(50);
      List<SourceRecord> records = new ArrayList<>();
      try {
        List<String> lines = Files.readAllLines(file);
        for (String line : lines.subList(copied, lines.size())) {
          Map<String, Integer> offset = Map.of("lines", ++copied);
          records.add(new SourceRecord(SOURCE, offset, topic, Schema.STRING_SCHEMA, line));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return records;
    }

    @Override
    public void stop() {}

    @Override
    public String version() {
      return "1";
    }
  }
}
