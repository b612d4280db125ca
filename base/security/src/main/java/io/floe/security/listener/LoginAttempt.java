package io.floe.security.listener;

import io.floe.api.Caller;
import io.floe.api.security.AuthenticationException;
import io.floe.api.security.Authenticator.PendingLogin;
import io.floe.api.security.Login;
import io.floe.api.tls.TlsChannel;
import io.floe.api.tls.TlsFailures;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// A connection from its acceptance to its login. It reads no byte ahead, so the listener can go on
/// with [#channel].
///
/// Ownership: it owns the socket until [#release]; close it in any case.
///
/// Thread-safety: the connection's thread, on which its methods block; [#close] from any.
public final class LoginAttempt implements AutoCloseable {
  /// The reason for the audit log and for the client.
  public static final String PLAINTEXT =
      "this listener requires TLS, but the client sent plaintext";

  private static final Duration LINGER = Duration.ofSeconds(1);
  private static final int CHUNK_BYTES = 4 << 10;

  private final LoginGate gate;
  private final SocketChannel socket;
  private final Caller caller;
  private final PendingLogin pending;
  private final Duration throttle;
  private final long startNanos = System.nanoTime();
  private final AtomicBoolean isOver = new AtomicBoolean();
  private @Nullable TlsChannel tls;

  /// Set while a timeout would be a failed login: not for port probes, and not twice.
  private volatile boolean isUnderWay;

  LoginAttempt(
      LoginGate gate,
      SocketChannel socket,
      Caller caller,
      PendingLogin pending,
      Duration throttle) {
    this.gate = gate;
    this.socket = socket;
    this.caller = caller;
    this.pending = pending;
    this.throttle = throttle;
  }

  /// The anonymous client.
  public Caller caller() {
    return caller;
  }

  public SocketChannel socket() {
    return socket;
  }

  /// The TLS channel once there is one, and otherwise the socket.
  public ByteChannel channel() {
    return tls == null ? socket : tls;
  }

  /// Waits for as long as the quota of the client's address asks.
  public void throttle() throws InterruptedIOException {
    sleep(throttle);
  }

  /// Reads exactly `count` bytes, and takes memory only as they arrive.
  public byte[] read(int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(count, CHUNK_BYTES));
    while (bytes.position() < count) {
      if (!bytes.hasRemaining()) {
        bytes = ByteBuffer.allocate((int) Math.min(count, 2L * bytes.capacity())).put(bytes.flip());
      }
      if (channel().read(bytes) < 0) {
        throw new EOFException("the connection closed before its login");
      }
      isUnderWay = true;
    }
    return bytes.array();
  }

  public void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      channel().write(bytes);
    }
  }

  /// Performs the listener's TLS handshake. A failure is audited.
  ///
  /// @param consumed the bytes that were read so far
  public void startTls(byte[] consumed) throws IOException {
    startTls(gate.engine((InetSocketAddress) socket.getRemoteAddress()), consumed);
  }

  /// As [#startTls(byte[])], with other certificates.
  public void startTls(SSLEngine engine, byte[] consumed) throws IOException {
    try {
      tls = TlsChannel.handshake(socket, engine, consumed);
    } catch (SSLException e) {
      failed(caller, Login.CERTIFICATE, TlsFailures.describe(e));
      linger();
      throw e;
    }
  }

  /// The login of the certificate that the listener's handshake verified.
  public Login certificate() throws AuthenticationException {
    X509Certificate certificate = tls == null ? null : tls.peerCertificate();
    if (certificate == null) {
      throw new AuthenticationException(
          "the client presented neither credentials nor a certificate of a trusted CA");
    }
    return gate.security().authenticator().certificate(certificate);
  }

  /// Audits a failure, and waits for the failure delay.
  public void failed(Caller claimed, String mechanism, String reason)
      throws InterruptedIOException {
    isUnderWay = false;
    gate.security().audit().loginFailed(claimed, mechanism, reason);
    sleep(gate.settings().node().authentication().failureDelay());
  }

  private static void sleep(Duration pause) throws InterruptedIOException {
    try {
      if (pause.isPositive()) {
        Thread.sleep(pause);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /// Lets the client read a refusal: closing with unread bytes would reset the connection, and the
  /// reset can overtake the refusal.
  public void linger() {
    isUnderWay = false;
    if (tls != null) {
      tls.shutdownOutput();
    }
    try {
      socket.shutdownOutput();
      socket.socket().setSoTimeout((int) LINGER.toMillis());
      InputStream in = socket.socket().getInputStream();
      byte[] unread = new byte[CHUNK_BYTES];
      long deadlineNanos = System.nanoTime() + LINGER.toNanos();
      int count;
      do {
        count = in.read(unread);
      } while (count >= 0 && System.nanoTime() - deadlineNanos < 0);
    } catch (IOException e) {
      // The client has had its time, or is gone.
    }
  }

  /// Hands the socket over to the listener, and audits the login if it proved anything.
  ///
  /// @return false if the attempt has timed out or the listener has closed
  public boolean release(Caller client, Login login) {
    if (!end()) {
      return false;
    }
    if (!login.mechanism().equals(Login.NONE)) {
      gate.security().audit().login(client, login.mechanism());
    }
    return true;
  }

  void expire(long nowNanos, Duration timeout) {
    if (nowNanos - startNanos > timeout.toNanos() && end()) {
      if (isUnderWay && !gate.isOpen()) {
        gate.security()
            .audit()
            .loginFailed(caller, Login.NONE, "no login within " + timeout.toMillis() + " ms");
      }
      closeSocket();
    }
  }

  private boolean end() {
    if (isOver.getAndSet(true)) {
      return false;
    }
    gate.ended(this);
    pending.close();
    return true;
  }

  @Override
  public void close() {
    if (end()) {
      closeSocket();
    }
  }

  private void closeSocket() {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed for this node either way.
    }
  }
}
