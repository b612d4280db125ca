package io.floe.examples;

import io.floe.client.Acknowledger;
import io.floe.client.Consumer;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.ShareConsumer;
import io.floe.client.Subscriptions;
import io.floe.client.testkit.FloeTestKit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/// Works a topic as a queue: three workers share one partition, and a job that keeps failing ends
/// in a dead-letter topic. It needs `floe-gateway` for its group.
public final class WorkQueue {
  private WorkQueue() {}

  /// The jobs that were done, in any order, and those that were given up.
  record Result(List<String> done, List<@Nullable String> deadLetters) {}

  /// Runs it on a temporary node.
  public static void main(String[] args) {
    try (FloeTestKit kit = FloeTestKit.start()) {
      System.out.println(run(kit));
    }
  }

  static Result run(FloeTestKit kit) {
    kit.createTopic("jobs", 1);
    kit.floe().createTopic("dlq.jobs", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    kit.configureGroup(
        "workers",
        Map.of(
            "share.auto.offset.reset", "earliest",
            "errors.deadletterqueue.topic.name", "dlq.jobs",
            "errors.deadletterqueue.copy.record.enable", "true"));
    kit.write("jobs", "resize", "encode", "upload", "divide by zero");

    List<String> done = new CopyOnWriteArrayList<>();
    Function<ConsumerRecord<String, String>, CompletionStage<?>> work =
        job ->
            CompletableFuture.runAsync(
                () -> {
                  String name = String.valueOf(job.value());
                  if (name.endsWith("zero")) {
                    throw new ArithmeticException(name);
                  }
                  done.add(name);
                });
    List<Consumer.DrainingControl<Done>> workers =
        Stream.generate(() -> start(kit.system(), kit.consumerSettings(), work)).limit(3).toList();

    // The last job was acquired after the others, so draining finishes them.
    List<@Nullable String> deadLetters = kit.read("dlq.jobs", 1);
    for (Consumer.DrainingControl<Done> worker : workers) {
      worker.drainAndShutdown(Runnable::run).toCompletableFuture().join();
    }
    return new Result(done, deadLetters);
  }

  static Consumer.DrainingControl<Done> start(
      ActorSystem<?> system,
      ConsumerSettings<String, String> settings,
      Function<ConsumerRecord<String, String>, CompletionStage<?>> work) {
    // snippet:work-queue
    Consumer.DrainingControl<Done> control =
        ShareConsumer.source(settings.withGroupId("workers"), Subscriptions.topics("jobs"))
            .mapAsyncUnordered(
                16,
                message ->
                    work.apply(message.record())
                        .handle(
                            (ok, error) -> error == null ? message.accept() : message.release()))
            .toMat(Acknowledger.sink(), Consumer::createDrainingControl)
            .run(system);
    // end
    return control;
  }
}
