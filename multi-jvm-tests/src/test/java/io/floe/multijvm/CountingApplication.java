package io.floe.multijvm;

import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Produced;

/// A Kafka Streams application with `exactly_once_v2` that counts words through a repartition
/// topic. It writes every count, so the counts of a word are 1, 2, 3 and so on. A fatal error ends
/// the process. The arguments are the bootstrap servers, the state directory and, optionally, the
/// transaction timeout in milliseconds.
final class CountingApplication {

  static final String WORDS = "words";
  static final String COUNTS = "counts";

  private CountingApplication() {}

  public static void main(String[] arguments) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream(WORDS)
        .groupBy((_, word) -> word, Grouped.as("by-word"))
        .count()
        .toStream()
        .to(COUNTS, Produced.with(Serdes.String(), Serdes.Long()));
    Properties config = new Properties();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, "word-count");
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, arguments[0]);
    config.put(StreamsConfig.STATE_DIR_CONFIG, arguments[1]);
    config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
    config.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 6_000);
    config.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 500);
    if (arguments.length > 2) {
      config.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, arguments[2]);
    }
    KafkaStreams streams = new KafkaStreams(builder.build(), config);
    streams.setStateListener(
        (state, _) -> {
          if (state == KafkaStreams.State.ERROR) {
            System.exit(1);
          }
        });
    streams.start();
  }
}
