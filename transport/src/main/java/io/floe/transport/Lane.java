package io.floe.transport;

/// Numbers of the lanes on the wire: one for sessions themselves, one for each [StreamKind].
final class Lane {
  static final int CONTROL = 0;
  static final int COUNT = 4;

  /// Handshakes are small; this is the least that Aeron has.
  static final int CONTROL_TERM_BYTES = 64 << 10;

  private static final int STREAM_ID_BASE = 0x466C_0000;

  private Lane() {}

  static StreamKind kind(int lane) {
    return switch (lane) {
      case 1 -> StreamKind.DATA;
      case 2 -> StreamKind.ACKS;
      case 3 -> StreamKind.BULK;
      default -> throw new IllegalArgumentException("lane " + lane + " carries no stream");
    };
  }

  static int streamId(int lane) {
    return STREAM_ID_BASE + lane;
  }

  static int of(int streamId) {
    return streamId - STREAM_ID_BASE;
  }

  static String name(int lane) {
    return lane == CONTROL ? "CONTROL" : kind(lane).toString();
  }

  static int termBytes(TransportSettings settings, int lane) {
    if (lane == CONTROL) {
      return CONTROL_TERM_BYTES;
    }
    return kind(lane) == StreamKind.ACKS ? settings.acksTermBytes() : settings.termBytes();
  }
}
