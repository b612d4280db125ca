package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class DatagramsTest {
  private static List<Integer> packets(DirectBuffer received) {
    List<Integer> lengths = new ArrayList<>();
    for (int at = 0; at < received.capacity(); at += lengths.getLast()) {
      int left = received.capacity() - at;
      int length = Datagrams.packetBytes(new UnsafeBuffer(received, at, left));
      assertThat(length).isBetween(1, left);
      lengths.add(length);
    }
    return lengths;
  }

  @Test
  void adjacentFragmentsAreOnePacket() {
    assertThat(packets(new Fragments().data(40, 1408).data(1, 70).build()))
        .containsExactly(40 * 1408 + 96);
  }

  @Test
  void aGapOrAnotherLanePublicationOrTermStartsAPacket() {
    List<Consumer<Fragments>> changes =
        List.of(
            fragments -> fragments.termOffset += 1408,
            fragments -> fragments.termOffset -= 1408,
            fragments -> fragments.lane++,
            fragments -> fragments.publication++,
            fragments -> fragments.term++);
    for (Consumer<Fragments> change : changes) {
      Fragments fragments = new Fragments().data(2, 1408);
      change.accept(fragments);
      assertThat(packets(fragments.data(3, 1408).build())).containsExactly(2 * 1408, 3 * 1408);
    }
  }

  @Test
  void heartbeatsPaddingAndSetupsArePacketsOfTheirOwn() {
    Fragments fragments = new Fragments().data(2, 64).heartbeat().heartbeat().data(1, 64);
    fragments.padding(64).data(1, 96).setup().setup();
    assertThat(packets(fragments.build())).containsExactly(128, 32, 32, 64, 32, 96, 40, 40);
  }

  @Test
  void damagedBytesAreStillConsumedWhole() {
    Random random = new Random(1);
    DirectBuffer intact = new Fragments().data(3, 64).heartbeat().setup().data(2, 50).build();
    for (int round = 0; round < 5_000; round++) {
      byte[] bytes = new byte[1 + random.nextInt(intact.capacity())];
      intact.getBytes(0, bytes);
      for (int i = 0; i < 8; i++) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      assertThat(packets(new UnsafeBuffer(bytes)).stream().mapToInt(each -> each).sum())
          .isEqualTo(bytes.length);
    }
  }

  @Test
  void thePayloadLeavesRoomForTheHeadersOfIpAndUdp() {
    assertThat(Datagrams.payloadBytes(1500, false)).isEqualTo(1472);
    assertThat(Datagrams.payloadBytes(1500, true)).isEqualTo(1440);
    assertThat(Datagrams.payloadBytes(1420, false)).isEqualTo(1376);
    assertThat(Datagrams.payloadBytes(576, false)).isEqualTo(TransportSettings.MTU_BYTES_MIN);
  }
}
