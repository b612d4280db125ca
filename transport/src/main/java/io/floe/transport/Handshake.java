package io.floe.transport;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// What a node says to begin a session.
///
/// ```
///  0 to node (4) | 4 incarnation (8) | 12 incarnation of the other, 0: unknown (8)
/// 20 longest message to receive (4) | 24 own nonce (16) | 40 echo: the other's nonce, or zeros (16)
/// 56 session that is up at the sender, 0: none (8)
/// 64 length of the cluster id (1) | 65 cluster id
/// ```
///
/// Little-endian. A handshake that echoes our nonce was made for us and just now.
///
/// @param toNode whom the sender believes to speak to
/// @param incarnation the sender's process
/// @param toIncarnation newest process of the receiver that the sender heard of; 0: none
/// @param messageBytesMax longest message that the sender takes
/// @param nonce 16 random bytes, for one session
/// @param echo the nonce of the receiver's latest handshake; zeros before there was one
/// @param session id of the session with the receiver that is up at the sender; 0: none, so that
///   the sender wants one
record Handshake(
    int toNode,
    long incarnation,
    long toIncarnation,
    int messageBytesMax,
    ByteBuffer nonce,
    ByteBuffer echo,
    long session,
    String clusterId) {
  static final int NONCE_BYTES = 16;
  static final int BYTES_MAX = 65 + 64;

  byte[] encode() {
    byte[] id = clusterId.getBytes(StandardCharsets.US_ASCII);
    ByteBuffer out = ByteBuffer.allocate(65 + id.length).order(ByteOrder.LITTLE_ENDIAN);
    out.putInt(toNode).putLong(incarnation).putLong(toIncarnation).putInt(messageBytesMax);
    out.put(nonce.duplicate()).put(echo.duplicate()).putLong(session);
    return out.put((byte) id.length).put(id).array();
  }

  /// Reads a handshake; null if the bytes are none.
  static @Nullable Handshake decode(byte[] bytes, int length) {
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, length).order(ByteOrder.LITTLE_ENDIAN);
    try {
      int toNode = in.getInt();
      long incarnation = in.getLong();
      long toIncarnation = in.getLong();
      int messageBytesMax = in.getInt();
      byte[] nonce = new byte[NONCE_BYTES];
      in.get(nonce);
      byte[] echo = new byte[NONCE_BYTES];
      in.get(echo);
      long session = in.getLong();
      byte[] id = new byte[in.get() & 0xFF];
      in.get(id);
      if (in.hasRemaining() || incarnation < 1 || toIncarnation < 0 || messageBytesMax < 1) {
        return null;
      }
      return new Handshake(
          toNode,
          incarnation,
          toIncarnation,
          messageBytesMax,
          ByteBuffer.wrap(nonce),
          ByteBuffer.wrap(echo),
          session,
          new String(id, StandardCharsets.US_ASCII));
    } catch (BufferUnderflowException e) {
      return null;
    }
  }
}
