import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

/**
 * Jobs that write rows as JSON into directories below the working directory. System properties
 * configure Spark.
 *
 * <pre>
 * tables               each table of the catalog "lake", into tables/NAME
 * kafka ADDRESS TOPIC  the topic into batch, and what the checkpoint lacks of it into stream
 * </pre>
 */
public final class SparkJobs {
  private static final String MICROSECONDS = "yyyy-MM-dd'T'HH:mm:ss.SSSSSS";

  private SparkJobs() {}

  public static void main(String[] arguments) throws Exception {
    try (SparkSession spark = SparkSession.builder().getOrCreate()) {
      if (arguments[0].equals("tables")) {
        readTables(spark);
      } else {
        readTopic(spark, arguments[1], arguments[2]);
      }
    }
  }

  private static void readTables(SparkSession spark) {
    for (Row table : spark.sql("SHOW TABLES IN lake.floe").collectAsList()) {
      String name = table.getAs("tableName");
      spark
          .sql("SELECT * FROM lake.floe.`" + name + "`")
          .write()
          .option("timestampFormat", MICROSECONDS + "XXX")
          .option("timestampNTZFormat", MICROSECONDS)
          .json("tables/" + name);
    }
  }

  private static void readTopic(SparkSession spark, String address, String topic) throws Exception {
    Map<String, String> options =
        Map.of(
            "kafka.bootstrap.servers",
            address,
            "kafka.isolation.level",
            "read_committed",
            "subscribe",
            topic,
            "startingOffsets",
            "earliest");
    values(spark.read().format("kafka").options(options).load())
        .write()
        .mode("overwrite")
        .json("batch");
    // The limit ends micro-batches inside transactions.
    values(
            spark
                .readStream()
                .format("kafka")
                .options(options)
                .option("maxOffsetsPerTrigger", 50)
                .load())
        .writeStream()
        .format("json")
        .option("checkpointLocation", "checkpoint")
        .trigger(Trigger.AvailableNow())
        .start("stream")
        .awaitTermination();
  }

  private static Dataset<Row> values(Dataset<Row> records) {
    return records.selectExpr("partition", "offset", "CAST(value AS STRING)");
  }
}
