package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.batch.BatchHeader;
import io.floe.server.listener.NativeServer;
import io.floe.testsupport.wire.RawClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Every claim about isolation over TCP, and what clients of earlier versions get.
final class RemoteIsolationTest extends IsolationTest {
  private NativeServer server;

  @Override
  ClientLog open() throws Exception {
    server = Remote.serve(log, "");
    log.nativeAddress = server.address();
    return Remote.client().connectTo(server.address().toString());
  }

  @AfterEach
  void closeBoth() {
    client.close();
    server.close();
  }

  private RawClient versionFour() throws IOException {
    RawClient raw = new RawClient(server.address());
    assertThat(raw.hello(4)).isInstanceOf(Reply.Welcome.class);
    return raw;
  }

  private Reply.Batches fetch(RawClient raw, long offset, int bytesMax) throws IOException {
    return (Reply.Batches) raw.ask(new Request.Fetch(partition.id(), offset, -1, bytesMax));
  }

  @Test
  void theNodeFiltersForAnEarlierVersion() throws IOException {
    try (RawClient raw = versionFour()) {
      ByteBuffer plain = partition.stored().get(0).duplicate();
      ByteBuffer committed = partition.stored().get(2).duplicate();
      ByteBuffer both =
          ByteBuffer.allocate(plain.remaining() + committed.remaining())
              .put(plain)
              .put(committed)
              .flip();
      assertThat(fetch(raw, 0, 1 << 20)).isEqualTo(new Reply.Batches(8, 8, both));
      assertThat(raw.ask(new Request.Fetch(partition.id(), 8, -1, 1 << 20)))
          .isEqualTo(new Reply.AtEnd(8));
      assertThat(raw.ask(new Request.Locate(partition.id(), Request.Position.LATEST, 0)))
          .isEqualTo(new Reply.Located(8, 1));

      raw.send(new Request.Await(partition.id(), 8));
      assertThat(raw.ask(new Request.Ping())).isEqualTo(new Reply.Pong());
      partition.endTransaction(1, true);
      assertThat(raw.receive()).isEqualTo(new Reply.Woken());
    }
  }

  @Test
  void anEarlierVersionGetsAnEmptyControlBatchForAnAbortedRun() throws IOException {
    try (RawClient raw = versionFour()) {
      Reply.Batches reply = fetch(raw, 2, 1);
      ByteBuffer batch = reply.bytes();
      assertThat(reply.nextOffset()).isEqualTo(4);
      assertThat(BatchHeader.nextOffset(batch, 0)).isEqualTo(4);
      assertThat(BatchHeader.isControl(batch, 0)).isTrue();
      assertThat(BatchHeader.recordCount(batch, 0)).isZero();
      assertThat(BatchHeader.crc(batch, 0))
          .isEqualTo(BatchHeader.computeCrc(batch, 0, batch.remaining()));
    }
  }

  @Test
  void theNodeDoesNotFilterDamageAway() throws IOException {
    partition.flipBitAt(2);
    try (RawClient raw = versionFour()) {
      assertThat(fetch(raw, 2, 1).bytes()).isEqualTo(partition.stored().get(1));
    }
  }

  @Test
  void anEarlierVersionMayNotSendTheNewRequests() throws IOException {
    try (RawClient raw = versionFour()) {
      assertThat(raw.ask(new Request.InitTransactions("copier", 1_000)))
          .isEqualTo(
              new Reply.Failed(
                  true, "this InitTransactions request needs version 5, the connection has 4"));
    }
  }
}
