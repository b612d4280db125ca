package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RoundTripTest {
  private static final ByteBuffer KEY = ByteBuffer.wrap(new byte[32]);

  @ParameterizedTest
  @EnumSource(Authentication.Mode.class)
  void carriesMessagesOfEveryLength(Authentication.Mode mode) throws Exception {
    Authentication authentication =
        switch (mode) {
          case NONE -> Authentication.none();
          case HMAC_SHA256 -> Authentication.hmacSha256(KEY);
          case AES_GCM -> Authentication.aesGcm(KEY);
        };
    try (Station a = Station.start(1, 1, s -> s.authentication(authentication));
        Station b = Station.start(2, 1, s -> s.authentication(authentication))) {
      Station.connect(a, b);
      Random random = new Random(42);
      int mtu = 16_384;
      int overhead =
          FrameHeader.BYTES + (mode == Authentication.Mode.NONE ? 0 : FrameAuthenticator.TAG_BYTES);
      int oneFragment = mtu - 32 - overhead;
      int oneFrame = (1 << 20) / 8 - FrameHeader.BYTES - FrameAuthenticator.TAG_BYTES;
      int[] lengths = {
        0,
        1,
        2,
        31,
        32,
        33,
        1_000,
        oneFragment - 1,
        oneFragment,
        oneFragment + 1,
        2 * oneFragment,
        2 * mtu,
        3 * mtu - 20,
        oneFrame - 1,
        oneFrame,
        oneFrame + 1,
        2 * oneFrame,
        2 * oneFrame + 1,
        1 << 20,
        // Authenticating the largest message is slow without the optimising compiler.
        mode == Authentication.Mode.NONE || Boolean.getBoolean("floe.test.full")
            ? 17 << 20
            : 2 << 20
      };
      for (int length : lengths) {
        for (StreamKind stream : StreamKind.values()) {
          byte[] bytes = new byte[length];
          random.nextBytes(bytes);
          a.send(b, stream, bytes);
          Station.Message message = b.awaitMessage();
          assertThat(message.stream()).isEqualTo(stream);
          assertThat(message.peer()).isEqualTo(a.node);
          assertThat(message.bytes().length).isEqualTo(length);
          assertThat(message.bytes()).isEqualTo(bytes);
        }
      }
      assertThat(a.transport.offer(b.node, StreamKind.DATA, ByteBuffer.allocate((17 << 20) + 1)))
          .isEqualTo(Offer.TOO_LARGE);
      assertThat(a.events).hasSize(1);
      assertThat(b.events).hasSize(1);
    }
  }

  @Test
  void gathersHeapAndDirectPartsAndLeavesThemAlone() throws Exception {
    try (Station a = Station.start(1);
        Station b = Station.start(2)) {
      Station.connect(a, b);
      ByteBuffer header = ByteBuffer.wrap(new byte[] {9, 1, 2, 3, 9}, 1, 3);
      ByteBuffer direct = ByteBuffer.allocateDirect(8).put(3, (byte) 4).put(4, (byte) 5);
      direct.position(3).limit(5);
      ByteBuffer readOnly = ByteBuffer.wrap(new byte[] {6, 7}).asReadOnlyBuffer();
      ByteBuffer slice = ByteBuffer.wrap(new byte[] {0, 0, 8, 9, 0}, 2, 2).slice();
      Offer offer =
          a.transport.offer(
              b.node, StreamKind.BULK, header, direct, ByteBuffer.allocate(0), readOnly, slice);
      assertThat(offer).isEqualTo(Offer.SENT);
      assertThat(b.awaitMessage().bytes()).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9);
      assertThat(header).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
      assertThat(direct.position()).isEqualTo(3);
      assertThat(direct.limit()).isEqualTo(5);
      assertThat(slice.remaining()).isEqualTo(2);
    }
  }
}
