package io.floe.api.tls;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// TLS on a blocking socket.
///
/// Unlike an `SSLSocket`, it sends nothing when the peer closes, and the socket may be closed or
/// half-closed under it at any time. The end of the stream is not authenticated, so the protocol
/// must frame its messages. Reads obey the socket's `SO_TIMEOUT`.
///
/// Thread-safety: one reading and one writing thread. Errors: `SSLException` only for failures of
/// TLS itself, never for those of the network.
public final class TlsChannel implements ByteChannel {
  private static final int HANDSHAKE_RECORD = 0x16;

  private final SocketChannel socket;
  private final InputStream in;
  private final SSLEngine engine;
  private final ByteBuffer nothing = ByteBuffer.allocate(0);
  private final ByteBuffer received;
  private final ByteBuffer decrypted;
  private final ByteBuffer encrypted;

  /// The reading thread writes too, when the peer asks for a key update.
  private final ReentrantLock writing = new ReentrantLock();

  private TlsChannel(SocketChannel socket, SSLEngine engine, byte[] consumed) throws IOException {
    this.socket = socket;
    this.in = socket.socket().getInputStream();
    this.engine = engine;
    int packetBytes = engine.getSession().getPacketBufferSize();
    this.received = ByteBuffer.allocate(packetBytes).put(consumed).flip();
    this.decrypted = ByteBuffer.allocate(packetBytes).limit(0);
    this.encrypted = ByteBuffer.allocate(packetBytes);
  }

  /// Performs the handshake. If it fails, the peer has been sent an alert, and the socket is still
  /// open.
  ///
  /// @param consumed what has been read from the socket already
  public static TlsChannel handshake(SocketChannel socket, SSLEngine engine, byte[] consumed)
      throws IOException {
    TlsChannel channel = new TlsChannel(socket, engine, consumed);
    try {
      channel.handshake();
    } catch (SSLException e) {
      channel.shutdownOutput();
      throw e;
    }
    return channel;
  }

  /// Whether the first bytes of a connection are those of a TLS client.
  public static boolean isHandshake(byte[] first) {
    return first.length >= 3 && first[0] == HANDSHAKE_RECORD && first[1] == 3 && first[2] != 0;
  }

  private void handshake() throws IOException {
    engine.beginHandshake();
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> {
          for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
            task.run();
          }
        }
        case NEED_WRAP -> wrap(nothing);
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
          if (!unwrap()) {
            throw new EOFException("the connection closed during the TLS handshake");
          }
        }
        case FINISHED, NOT_HANDSHAKING -> {
          return;
        }
      }
    }
  }

  /// The peer's verified certificate; null if it presented none.
  public @Nullable X509Certificate peerCertificate() {
    try {
      return (X509Certificate) engine.getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    while (!decrypted.hasRemaining()) {
      if (!unwrap()) {
        return -1;
      }
      HandshakeStatus status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        throw new SSLException("TLS renegotiation is not supported");
      } else if (status == HandshakeStatus.NEED_WRAP) {
        wrap(nothing);
      }
    }
    int count = Math.min(into.remaining(), decrypted.remaining());
    into.put(decrypted.array(), decrypted.position(), count);
    decrypted.position(decrypted.position() + count);
    return count;
  }

  /// Decrypts one record; false at the end of the stream.
  private boolean unwrap() throws IOException {
    while (true) {
      Status status;
      decrypted.compact();
      try {
        status = engine.unwrap(received, decrypted).getStatus();
      } finally {
        decrypted.flip();
      }
      if (status == Status.OK || status == Status.CLOSED) {
        return status == Status.OK;
      }
      if (status == Status.BUFFER_OVERFLOW || received.remaining() == received.capacity()) {
        throw new SSLException("a TLS record exceeds " + received.capacity() + " bytes");
      }
      received.compact().flip();
      int end = received.limit();
      int count = in.read(received.array(), end, received.capacity() - end);
      if (count < 0) {
        return false;
      }
      received.limit(end + count);
    }
  }

  /// Sends one record, which may be only a part of `bytes`.
  @Override
  public int write(ByteBuffer bytes) throws IOException {
    SSLEngineResult result = wrap(bytes);
    if (result.bytesProduced() == 0 && bytes.hasRemaining()) {
      throw new IOException("the TLS connection is closed");
    }
    return result.bytesConsumed();
  }

  private SSLEngineResult wrap(ByteBuffer bytes) throws IOException {
    writing.lock();
    try {
      SSLEngineResult result = engine.wrap(bytes, encrypted.clear());
      if (result.getStatus() == Status.BUFFER_OVERFLOW) {
        throw new SSLException("a TLS record exceeds " + encrypted.capacity() + " bytes");
      }
      encrypted.flip();
      while (encrypted.hasRemaining()) {
        socket.write(encrypted);
      }
      return result;
    } finally {
      writing.unlock();
    }
  }

  /// Sends the pending alert, or else `close_notify`, if the peer still takes it. May block.
  public void shutdownOutput() {
    engine.closeOutbound();
    try {
      int producedBytes;
      do {
        producedBytes = wrap(nothing).bytesProduced();
      } while (producedBytes > 0);
    } catch (IOException e) {
      // The peer is gone.
    }
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  /// Closes the socket without a message to the peer. Never blocks.
  @Override
  public void close() throws IOException {
    socket.close();
  }
}
