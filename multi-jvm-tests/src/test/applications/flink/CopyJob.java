import java.io.File;
import java.nio.file.Path;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Copies the topic {@code in} to the topic {@code out} exactly once, on a Flink cluster in this
 * process. The source and the sink have their default settings.
 *
 * <p>Arguments: the bootstrap address, a directory, and optionally the sink's naming strategy.
 */
public final class CopyJob {
  private CopyJob() {}

  /** Fails once when the file exists, so that the job restores its last checkpoint. */
  private record FailOnRequest(File request) implements MapFunction<String, String> {
    @Override
    public String map(String value) {
      if (request.delete()) {
        throw new IllegalStateException("the test asked for a failure");
      }
      return value;
    }
  }

  public static void main(String[] arguments) throws Exception {
    String bootstrap = arguments[0];
    Path directory = Path.of(arguments[1]);
    Configuration config = new Configuration();
    config.setString("execution.checkpointing.interval", "1 s");
    config.setString("execution.checkpointing.dir", directory.resolve("state").toUri().toString());
    config.setString("restart-strategy.exponential-delay.max-backoff", "2 s");
    config.setString("io.tmp.dirs", directory.toString());
    config.setString("rest.bind-address", "127.0.0.1");
    config.setString("jobmanager.bind-host", "127.0.0.1");
    config.setString("taskmanager.bind-host", "127.0.0.1");

    KafkaSource<String> source =
        KafkaSource.<String>builder()
            .setBootstrapServers(bootstrap)
            .setTopics("in")
            .setGroupId("copy")
            .setValueOnlyDeserializer(new SimpleStringSchema())
            .build();
    KafkaSinkBuilder<String> sink =
        KafkaSink.<String>builder()
            .setBootstrapServers(bootstrap)
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
            .setTransactionalIdPrefix("copy")
            .setRecordSerializer(
                KafkaRecordSerializationSchema.<String>builder()
                    .setTopic("out")
                    .setValueSerializationSchema(new SimpleStringSchema())
                    .build());
    if (arguments.length > 2) {
      sink.setTransactionNamingStrategy(TransactionNamingStrategy.valueOf(arguments[2]));
    }

    StreamExecutionEnvironment flink = StreamExecutionEnvironment.createLocalEnvironment(2, config);
    flink
        .fromSource(source, WatermarkStrategy.noWatermarks(), "in")
        .map(new FailOnRequest(directory.resolve("fail").toFile()))
        .sinkTo(sink.build());
    flink.execute("copy");
  }
}
