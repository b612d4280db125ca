package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TailProbesTest {
  private final TailProbes probes = new TailProbes(0);

  private static DataHeaderFlyweight packet(int publication, int term, int offset, int length) {
    return new DataHeaderFlyweight(ByteBuffer.allocate(length))
        .sessionId(publication)
        .termId(term)
        .termOffset(offset);
  }

  private List<String> due() {
    List<String> sent = new ArrayList<>();
    ByteBuffer next;
    while ((next = probes.poll(TailProbe.DELAY_NANOS)) != null) {
      DataHeaderFlyweight probe = new DataHeaderFlyweight(next);
      sent.add(probe.sessionId() + "/" + probe.termId() + "/" + probe.termOffset());
    }
    return sent;
  }

  @Test
  void repeatsTheTailOnlyWithHeartbeatsFromBehindThePadding() {
    probes.onSent(packet(7, 3, 56_672, 8_128), 0);
    assertThat(due()).containsExactly("7/3/64800");

    probes.onHeartbeat(packet(7, 3, 64_800, 32));
    assertThat(due()).isEmpty();
    probes.onHeartbeat(packet(8, 4, 0, 32));
    assertThat(due()).isEmpty();
    probes.onHeartbeat(packet(7, 4, 0, 32));
    assertThat(due()).containsExactly("7/3/64800");
  }

  @Test
  void keepsTheTailOfThePublicationThatTheLaneIsLeaving() {
    probes.onSent(packet(7, 3, 56_672, 8_128), 0);
    probes.onSent(packet(8, 20, 0, 96), 0);
    probes.onSent(packet(8, 20, 96, 8_096), 0);
    assertThat(due()).containsExactly("7/3/64800", "8/20/8192");

    probes.onHeartbeat(packet(7, 4, 0, 32));
    assertThat(due()).containsExactly("7/3/64800");
  }
}
