package io.floe.gateway.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.security.setup.ClusterSecrets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.network.ByteBufferSend;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TlsWriterTest {
  private final ByteBuffer wire = ByteBuffer.allocate(1 << 20);
  private final ByteBuffer received = ByteBuffer.allocate(1 << 20);
  private final ByteBuffer scratch = ByteBuffer.allocate(TlsWriter.SCRATCH_BYTES);
  private SSLEngine server;
  private SSLEngine client;
  private int writes;

  @BeforeEach
  void shakeHands(@TempDir Path directory) throws SSLException {
    var _ = ClusterSecrets.create().writeNode(directory, List.of("localhost"));
    SSLContext context =
        TlsMaterial.load(
                new TlsFiles(
                    directory.resolve("listener.pem"),
                    directory.resolve("listener.key"),
                    directory.resolve(ClusterSecrets.CA_FILE)))
            .context();
    server = context.createSSLEngine();
    server.setUseClientMode(false);
    client = context.createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer toServer = ByteBuffer.allocate(1 << 17);
    for (int i = 0; i < 10; i++) {
      client.wrap(ByteBuffer.allocate(0), toServer);
      deliver(toServer, server);
      server.wrap(ByteBuffer.allocate(0), wire);
      deliver(wire, client);
    }
  }

  private void deliver(ByteBuffer records, SSLEngine to) throws SSLException {
    records.flip();
    while (to.unwrap(records, received).bytesConsumed() > 0) {
      for (Runnable task; (task = to.getDelegatedTask()) != null; ) {
        task.run();
      }
    }
    records.compact();
  }

  /// Sends random buffers of these sizes through a socket that takes so many bytes at a time.
  private void assertArrives(int buffers, int bufferBytes, int bytesPerWrite) throws IOException {
    byte[] bytes = new byte[buffers * bufferBytes];
    new SplittableRandom(1).nextBytes(bytes);
    ByteBuffer[] sources = new ByteBuffer[buffers];
    for (int i = 0; i < buffers; i++) {
      sources[i] = ByteBuffer.wrap(bytes, i * bufferBytes, bufferBytes).asReadOnlyBuffer();
    }
    TlsWriter writer = new TlsWriter(server, socket(bytesPerWrite), scratch);
    ByteBufferSend send = new ByteBufferSend(sources);
    while (!send.completed()) {
      send.writeTo(writer);
      // Another connection uses the buffer meanwhile.
      scratch.clear().put(new byte[scratch.capacity()]);
    }
    deliver(wire, client);
    assertThat(received.flip()).isEqualTo(ByteBuffer.wrap(bytes));
  }

  private WritableByteChannel socket(int bytesPerWrite) {
    return new WritableByteChannel() {
      @Override
      public int write(ByteBuffer source) {
        writes++;
        int count = Math.min(source.remaining(), bytesPerWrite);
        wire.put(source.slice(source.position(), count));
        source.position(source.position() + count);
        return count;
      }

      @Override
      public boolean isOpen() {
        return true;
      }

      @Override
      public void close() {}
    };
  }

  @Test
  void sendsManySmallBuffersInOneWrite() throws IOException {
    assertArrives(1_000, 100, Integer.MAX_VALUE);
    assertThat(writes).isOne();
  }

  @Test
  void keepsWhatTheSocketDoesNotTakeAcrossAKeyUpdate() throws IOException {
    server.beginHandshake(); // In TLS 1.3 this updates the keys.
    assertArrives(3, 100_001, 7_001);
  }
}
