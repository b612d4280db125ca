package io.floe.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.testkit.FloeTestKit;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("replaces System.out")
final class ExamplesTest {
  @TempDir Path dataDir;

  @Test
  void theExamplesDoWhatTheySay() throws Exception {
    try (EmbeddedFloe node = EmbeddedFloe.start(dataDir)) {
      node.createTopic("greetings", 1);
      assertThat(ProduceAndConsume.run(node))
          .isEqualTo(IntStream.range(0, 100).mapToObj(i -> i + ": hello " + (i + 1)).toList());
      node.createTopic("lines", 3);
      WordCount.write(node);
      assertThat(WordCount.count(node, 3))
          .containsAllEntriesOf(Map.of("to", 3, "be", 2, "question", 1, "more", 1));
    }
  }

  @Test
  void whatIsDoneWithATestKitDoesWhatItSays() throws Exception {
    try (FloeTestKit kit = FloeTestKit.start()) {
      kit.createTopic("news", 1);
      kit.write("news", "one", "two");
      assertThat(
              TailTopic.first(kit.system(), kit.bootstrap(), "news", 2)
                  .toCompletableFuture()
                  .get(60, TimeUnit.SECONDS))
          .containsExactly("0: one", "1: two");
      kit.createTopic("greetings", 1);
      SendGreetings.main(new String[] {kit.bootstrap()});
      assertThat(outputOf(() -> PrintGreetings.main(new String[] {kit.bootstrap()})))
          .containsSubsequence("carol says hello", "dave says hello");
      kit.createTopic("lines", 1);
      Path file = dataDir.resolve("copy.txt");
      kit.write("lines", "a", "b", "c");
      // Twice, as after a restart: nothing is copied again.
      ExactlyOnceToFile.copy(kit.system(), kit.consumerSettings(), file, 2)
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      ExactlyOnceToFile.copy(kit.system(), kit.consumerSettings(), file, 1)
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      assertThat(ExactlyOnceToFile.lines(file)).containsExactly("a", "b", "c");
      assertThat(ExactlyOnceWords.run(kit))
          .containsExactly("to", "be", "or", "not", "that", "is", "it");

      WorkQueue.Result queue = WorkQueue.run(kit);
      assertThat(queue.done()).containsExactlyInAnyOrder("resize", "encode", "upload");
      assertThat(queue.deadLetters()).containsExactly("divide by zero");
      assertThatThrownBy(() -> kit.configureGroup("workers", Map.of("floe.share.ordre", "key")))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("floe.share.ordre");

      Map<Integer, Integer> counts = FanOut.run(kit, 100, 2_000);
      assertThat(counts).hasSize(100);
      assertThat(counts.values().stream().mapToInt(Integer::intValue).sum()).isEqualTo(2_000);
    }
  }

  @Test
  void theProgramsRunByThemselves() throws Exception {
    ProduceAndConsume.main(new String[] {dataDir.resolve("a").toString()});
    WordCount.main(new String[] {dataDir.resolve("b").toString()});
    EmbeddedQueue.main(new String[] {dataDir.resolve("c").toString()});
  }

  @Test
  void theQueueBillsEachOrderOnce() {
    EmbeddedQueue.fill(dataDir);
    assertThat(EmbeddedQueue.bill(dataDir)).containsExactly("tea", "cup", "saucer");
    EmbeddedQueue.fill(dataDir);
    assertThat(EmbeddedQueue.bill(dataDir)).containsExactly("tea", "cup", "saucer");
    assertThat(EmbeddedQueue.bill(dataDir)).isEmpty();
  }

  private static List<String> outputOf(Runnable program) {
    PrintStream standard = System.out;
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      program.run();
    } finally {
      System.setOut(standard);
    }
    return output.toString(UTF_8).lines().toList();
  }
}
