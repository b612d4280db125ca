package io.floe.examples;

import io.floe.client.Consumer;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.StartAt;
import io.floe.client.Subscriptions;
import io.floe.client.TopicPartition;
import io.floe.client.testkit.FloeTestKit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;

/// Copies a partition into a file, each record exactly once, whatever ends the program: the place
/// in the topic is the last line of the same file, and both are replaced in one step.
public final class ExactlyOnceToFile {
  private static final int LINES_PER_STEP = 100;

  private ExactlyOnceToFile() {}

  /// Runs it.
  public static void main(String[] args) throws IOException {
    Path directory = Files.createTempDirectory("floe-copy");
    Path file = directory.resolve("copy.txt");
    try (FloeTestKit kit = FloeTestKit.start()) {
      kit.createTopic("lines", 1);
      kit.write("lines", "a", "b", "c");
      copy(kit.system(), kit.consumerSettings(), file, 3).toCompletableFuture().join();
      System.out.println(lines(file));
    }
  }

  /// Copies the next `count` records behind those that the file has.
  static CompletionStage<Done> copy(
      ActorSystem<?> system, ConsumerSettings<String, String> settings, Path file, int count)
      throws IOException {
    TopicPartition partition = new TopicPartition("lines", 0);
    // snippet:exactly-once
    StartAt place = StartAt.offset(nextOffset(file));
    return Consumer.plainSource(settings, Subscriptions.assignment(partition, place))
        .take(count)
        .grouped(LINES_PER_STEP)
        .runWith(Sink.foreach(records -> append(file, records)), system);
    // end
  }

  private static long nextOffset(Path file) throws IOException {
    return Files.exists(file) ? Long.parseLong(Files.readAllLines(file).getLast()) : 0;
  }

  /// What was copied.
  static List<String> lines(Path file) throws IOException {
    List<String> all = Files.readAllLines(file);
    return all.subList(0, all.size() - 1);
  }

  /// The old lines, the new ones and the next offset, put in place of the old file at once. (A
  /// program that copies much would append to the file and keep the offsets of its batches beside
  /// it, or use a database's transaction.)
  private static void append(Path file, List<ConsumerRecord<String, String>> records) {
    try {
      StringBuilder text = new StringBuilder();
      if (Files.exists(file)) {
        lines(file).forEach(line -> text.append(line).append('\n'));
      }
      records.forEach(record -> text.append(record.value()).append('\n'));
      text.append(records.getLast().offset() + 1).append('\n');
      Path next = file.resolveSibling(file.getFileName() + ".next");
      Files.write(next, text.toString().getBytes(StandardCharsets.UTF_8));
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
