package io.floe.testsupport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.api.wire.Frame;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// One connection to a native listener, frame by frame, on the JDK's sockets.
public final class RawClient implements AutoCloseable {
  private final Socket tcp;
  private Socket socket;
  private int correlation;

  public RawClient(HostPort listener) throws IOException {
    tcp = new Socket(InetAddress.getLoopbackAddress(), listener.port());
    tcp.setSoTimeout(60_000);
    tcp.setTcpNoDelay(true);
    socket = tcp;
  }

  public RawClient tls(SSLContext context, String... protocols) throws IOException {
    SSLSocket tls =
        (SSLSocket) context.getSocketFactory().createSocket(tcp, "127.0.0.1", tcp.getPort(), true);
    if (protocols.length > 0) {
      tls.setEnabledProtocols(protocols);
    }
    socket = tls;
    return this;
  }

  public String serverSubject() throws IOException {
    return ((SSLSocket) socket).getSession().getPeerPrincipal().getName();
  }

  public RawClient asMember() throws IOException {
    write(ByteBuffer.allocate(4).putInt(Wire.MEMBER_PREAMBLE).array());
    return this;
  }

  public Reply hello(int version) throws IOException {
    return ask(new Request.Hello(Wire.VERSION_MIN, version, "raw"));
  }

  public Reply hello() throws IOException {
    return hello(Wire.VERSION_MAX);
  }

  /// Greets, and logs in with a mechanism of one step.
  public RawClient login(String mechanism, String message) throws IOException {
    assertThat(hello()).isInstanceOf(Reply.Mechanisms.class);
    assertThat(ask(new Request.Authenticate(mechanism, message)))
        .isInstanceOf(Reply.Authenticated.class);
    assertThat(receive()).isInstanceOf(Reply.Welcome.class);
    return this;
  }

  public Reply ask(Request request) throws IOException {
    send(request);
    return receive();
  }

  public void send(Request request) throws IOException {
    write(bytes(++correlation, request));
  }

  public static byte[] bytes(int correlation, Request request) {
    Frame frame = RequestCodec.encode(correlation, request);
    return ByteBuffer.allocate(frame.sizeBytes()).put(frame.head()).put(frame.payload()).array();
  }

  public void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  public void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  public int available() throws IOException {
    return socket.getInputStream().available();
  }

  public Reply receive() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    return ReplyCodec.decode(ByteBuffer.wrap(frame)).reply();
  }

  /// Waits for the next byte or the end.
  public boolean isClosedByNode() throws SocketTimeoutException {
    try {
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException e) {
      throw e;
    } catch (IOException e) {
      return true;
    }
  }

  @Override
  public void close() throws IOException {
    tcp.close();
  }
}
