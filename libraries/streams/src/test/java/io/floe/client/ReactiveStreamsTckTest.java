package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.get;
import static io.floe.testsupport.Waits.pause;

import io.floe.testsupport.log.ScriptedShareGroups;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.AsPublisher;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.SubscriberBlackboxVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.support.PublisherVerificationRules;
import org.reactivestreams.tck.flow.support.SubscriberBlackboxVerificationRules;
import org.testng.SkipException;

/// The rules of Reactive Streams, checked by their own kit at both ends of our streams.
final class ReactiveStreamsTckTest extends StreamFixture {
  /// More than any rule reads.
  private static final int RECORDS = 1_000;

  /// Room for a busy machine; the second is waited for where nothing may come.
  private static final TestEnvironment PATIENT = new TestEnvironment(30_000, 100, 100);

  private final Queue<Consumer.Control> running = new ConcurrentLinkedQueue<>();

  /// Some rules leave their publisher as it is.
  @AfterEach
  void endSources() {
    running.forEach(control -> get(control.shutdown()));
  }

  @TestFactory
  Stream<DynamicTest> aSourceIsAPublisher() {
    log.create(TOPIC, 1);
    log.memory(TOPIC, 0).fill(RECORDS, 7);
    return tests(PublisherVerificationRules.class, new Sources());
  }

  /// The source of the partitions, not those that it gives: they are the sources above.
  @TestFactory
  Stream<DynamicTest> aPartitionedSourceIsAPublisher() {
    log.create(TOPIC, RECORDS);
    return tests(PublisherVerificationRules.class, new Partitioned());
  }

  @TestFactory
  Stream<DynamicTest> aShareSourceIsAPublisher() {
    log.create(TOPIC, 1);
    log.groups.shares.isEndless = true;
    return tests(PublisherVerificationRules.class, new ShareSources());
  }

  @TestFactory
  Stream<DynamicTest> aSinkIsASubscriber() {
    log.create(TOPIC, 1);
    Sinks sinks = new Sinks();
    sinks.startPublisherExecutorService();
    return tests(SubscriberBlackboxVerificationRules.class, sinks)
        .onClose(sinks::shutdownPublisherExecutorService);
  }

  /// The kit's rule 3.13 allows the publisher 300 ms; this one waits for the release.
  private abstract static class Publishers<T> extends PublisherVerification<T> {
    Publishers() {
      super(PATIENT);
    }

    @Override
    public void
        required_spec313_cancelMustMakeThePublisherEventuallyDropAllReferencesToTheSubscriber()
            throws InterruptedException {
      Publisher<T> publisher = createPublisher(3);
      WeakReference<?> subscriber = readOneAndCancel(publisher);
      try {
        eventually(
            () -> {
              pause(100);
              System.gc();
              return subscriber.refersTo(null);
            });
      } finally {
        Reference.reachabilityFence(publisher);
      }
      PATIENT.verifyNoAsyncErrorsNoDelay();
    }

    private WeakReference<?> readOneAndCancel(Publisher<T> publisher) throws InterruptedException {
      TestEnvironment.ManualSubscriber<T> subscriber = PATIENT.newManualSubscriber(publisher);
      subscriber.requestNextElement();
      subscriber.cancel();
      return new WeakReference<>(subscriber);
    }
  }

  private final class Sources extends Publishers<ConsumerRecord<String, String>> {

    @Override
    public Publisher<ConsumerRecord<String, String>> createPublisher(long elements) {
      return publisher(Subscriptions.topics(TOPIC), elements);
    }

    @Override
    public Publisher<ConsumerRecord<String, String>> createFailedPublisher() {
      return publisher(
          Subscriptions.assignment(new TopicPartition("nowhere", 0), StartAt.earliest()), 1);
    }

    private Publisher<ConsumerRecord<String, String>> publisher(
        Subscription subscription, long elements) {
      return publish(Consumer.plainSource(consumer(), subscription), elements);
    }
  }

  private final class Partitioned
      extends Publishers<Pair<TopicPartition, Source<ConsumerRecord<String, String>, NotUsed>>> {

    @Override
    public Publisher<Pair<TopicPartition, Source<ConsumerRecord<String, String>, NotUsed>>>
        createPublisher(long elements) {
      return publish(
          Consumer.plainPartitionedSource(consumer(), Subscriptions.topics(TOPIC)), elements);
    }

    @Override
    public Publisher<Pair<TopicPartition, Source<ConsumerRecord<String, String>, NotUsed>>>
        createFailedPublisher() {
      return publish(
          Consumer.plainPartitionedSource(consumer(), Subscriptions.topics("nowhere")), 1);
    }
  }

  private final class ShareSources extends Publishers<ShareMessage<String, String>> {

    @Override
    public Publisher<ShareMessage<String, String>> createPublisher(long elements) {
      return publisher("workers", elements);
    }

    /// The kit expects the failure without demand, and only the join needs none.
    @Override
    public Publisher<ShareMessage<String, String>> createFailedPublisher() {
      return publisher(ScriptedShareGroups.REFUSED_GROUP, 1);
    }

    /// The kit acknowledges nothing, so a member that ends must not wait for that.
    private Publisher<ShareMessage<String, String>> publisher(String group, long elements) {
      ConsumerSettings<String, String> settings = consumer().withGroupId(group);
      return publish(
          ShareConsumer.source(
              settings.withGroup(settings.group().withStopTimeout(Duration.ZERO)),
              Subscriptions.topics(TOPIC)),
          elements);
    }
  }

  private <T> Publisher<T> publish(Source<T, Consumer.Control> source, long elements) {
    Pair<Consumer.Control, Publisher<T>> run =
        source
            .take(elements)
            .toMat(Sink.asPublisher(AsPublisher.WITHOUT_FANOUT), Keep.both())
            .run(system);
    running.add(run.first());
    return run.second();
  }

  private final class Sinks extends SubscriberBlackboxVerification<ProducerRecord<String, String>> {
    Sinks() {
      super(PATIENT);
    }

    @Override
    public Subscriber<ProducerRecord<String, String>> createSubscriber() {
      return Source.<ProducerRecord<String, String>>asSubscriber()
          .to(Producer.plainSink(producer()))
          .run(system);
    }

    @Override
    public ProducerRecord<String, String> createElement(int element) {
      return ProducerRecord.of(TOPIC, Integer.toString(element));
    }
  }

  /// The kit is made for TestNG: each of its rules becomes a test of JUnit's.
  private static Stream<DynamicTest> tests(Class<?> rules, Object verification) {
    return Arrays.stream(rules.getMethods())
        // Nobody can check the first; the others are for publishers with many subscribers.
        .filter(rule -> !rule.getName().matches("untested_.*|optional_spec111_.*"))
        .sorted(Comparator.comparing(Method::getName))
        .map(rule -> DynamicTest.dynamicTest(rule.getName(), () -> check(rule, verification)));
  }

  private static void check(Method rule, Object verification) throws Throwable {
    PATIENT.clearAsyncErrors();
    try {
      rule.invoke(verification);
    } catch (InvocationTargetException e) {
      Throwable cause = e.getTargetException();
      if (cause instanceof SkipException) {
        Assumptions.abort(String.valueOf(cause.getMessage()));
      }
      throw cause;
    }
  }
}
