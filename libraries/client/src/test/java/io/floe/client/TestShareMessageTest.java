package io.floe.client;

import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.client.ShareAcknowledgement.Action;
import io.floe.client.ShareAcknowledgement.Outcome;
import io.floe.client.testkit.TestShareMessage;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;

/// A flow of share messages can be tested without a node.
final class TestShareMessageTest {
  @Test
  void remembersWhatAFlowSentAndReportsItsOutcome() {
    TestShareMessage<String, String> first = TestShareMessage.of("key", "value");
    TestShareMessage<String, String> again =
        first.withDeliveryCount(2).withOutcome(Outcome.LOCK_LOST);
    ActorSystem system = ActorSystem.create("share-messages");
    try {
      assertThat(
              get(
                  Source.from(List.of(first, again))
                      .map(each -> each.deliveryCount() == 1 ? each.release() : each.reject())
                      .via(Acknowledger.flow())
                      .runWith(Sink.seq(), system)))
          .containsExactly(
              new Acknowledger.Result(first.release(), Outcome.CONFIRMED),
              new Acknowledger.Result(again.reject(), Outcome.LOCK_LOST));
    } finally {
      system.terminate();
    }
    assertThat(first.sent()).contains(Action.RELEASE);
    assertThat(again.sent()).contains(Action.REJECT);
  }

  @Test
  void takesOneActionAndOnlyWhenItIsSent() {
    TestShareMessage<String, String> message = TestShareMessage.of(null, "value");
    ShareAcknowledgement accept = message.accept();
    assertThat(message.sent()).isEmpty();

    assertThat(get(accept.send())).isEqualTo(Outcome.CONFIRMED);

    assertThat(failureOf(message.reject().send(), IllegalStateException.class))
        .hasMessageEndingWith("cannot send REJECT after ACCEPT");
  }
}
