package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.fake;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.floe.transport.Received;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharedEnvelopeTest {
  private final byte[] memory = {1, 2, 3, 4, 5, 6};
  private final AtomicLong copyBytesLeft = new AtomicLong(200);
  private int releases;

  /// The transport reuses the memory of a released message.
  private final SharedEnvelope envelope =
      new SharedEnvelope(
          fake(
              Received.class,
              (_, _) -> {
                releases++;
                Arrays.fill(memory, (byte) 0);
                return null;
              }),
          copyBytesLeft);

  private final Received first = envelope.part(ByteBuffer.wrap(memory, 1, 2));
  private final Received second = envelope.part(ByteBuffer.wrap(memory, 4, 2));

  @Test
  void theLastHolderReleasesTheEnvelope() {
    first.release();
    envelope.release();
    assertThatIllegalStateException().isThrownBy(first::release);
    assertThatIllegalStateException().isThrownBy(first::bytes);
    assertThat(releases).isZero();

    second.release();
    assertThat(releases).isEqualTo(1);
  }

  @Test
  void anUnpinnedPartOutlivesTheEnvelope() {
    copyBytesLeft.set(1_000);
    envelope.release();
    SharedEnvelope.unpin(first);
    SharedEnvelope.unpin(first);
    assertThat(releases).isZero();
    second.release();

    assertThat(releases).isEqualTo(1);
    assertThat(first.bytes()).isEqualTo(ByteBuffer.wrap(new byte[] {2, 3}));
    first.release();
    assertThat(releases).isEqualTo(1);
    assertThat(copyBytesLeft).hasValue(1_000);
  }

  @Test
  void aPartKeepsItsEnvelopeWhenTheMemoryForCopiesIsUsedUp() {
    envelope.release();
    SharedEnvelope.unpin(first);
    SharedEnvelope.unpin(second);

    assertThat(releases).isZero();
    assertThat(second.bytes()).isEqualTo(ByteBuffer.wrap(new byte[] {5, 6}));
    second.release();
    first.release();
    assertThat(releases).isEqualTo(1);
    assertThat(copyBytesLeft).hasValue(200);
  }
}
