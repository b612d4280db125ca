package io.floe.actors.transit;

import static io.floe.actors.transit.TransitRig.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.AppendResult;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.api.peer.Peers;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.RelayCore;
import io.floe.consensus.transit.RelayCore.Receipt;
import io.floe.consensus.transit.Route;
import io.floe.model.NodeId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.MetadataState;
import io.floe.model.transaction.TransactionError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A writer without an object store, which takes no batch until the test says so.
class RelayServerTest implements PeerRpc {
  private static final NodeId SELF = new NodeId(1);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final AppendResult ACKED = new AppendResult.Acked(5, 0, false);

  private record Appended(RelayedAppend request, Runnable onTaken) {}

  private final Jobs jobs = new Jobs(Thread::new);
  private final Peers peers = Peers.inline(this);
  private final List<Appended> appended = new CopyOnWriteArrayList<>();
  private Handler handler;

  @Override
  public CompletionStage<ByteBuffer> call(
      NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
    CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
    handler.onCall(node, request, response::complete);
    return response;
  }

  @Override
  public void serve(PeerService service, Handler given) {
    handler = given;
  }

  @BeforeEach
  void start() {
    RelayServer.start(
        new Transit(SELF, MetadataState.EMPTY),
        (request, _, _, onTaken) -> appended.add(new Appended(request, onTaken)),
        this,
        jobs);
  }

  @AfterEach
  void stop() {
    assertThat(jobs.close(PATIENCE)).isEmpty();
  }

  private static RelayCalls.Whole whole(int valueBytes) {
    return new RelayCalls.Whole(
        Route.SMALL,
        new BatchBuilder(Compression.NONE, 16 << 20)
            .begin(0)
            .append(0, null, ByteBuffer.allocate(valueBytes))
            .build());
  }

  private static RelayCalls.Send request(
      long call, List<BlockRef> blocks, RelayCalls.Content... contents) {
    return new RelayCalls.Send(
        7,
        call,
        blocks,
        Stream.of(contents)
            .map(each -> new RelayCalls.Batch(call, 9, PARTITION, null, each))
            .toList());
  }

  private Receipt send(long call, RelayCalls.Content... contents) {
    return peers.call(SELF, RelayCalls.SEND, request(call, List.of(), contents)).join();
  }

  @Test
  void appendsNothingOfACallWithADamagedBatch() {
    RelayCalls.Whole damaged = whole(10);
    damaged.batch().put(damaged.batch().limit() - 2, (byte) 1);

    assertThat(send(1, whole(10), damaged)).isEqualTo(Receipt.REFUSED);
    assertThat(appended).isEmpty();
  }

  @Test
  void refusesAnOvertakenCall() {
    assertThat(send(2, whole(10))).isEqualTo(Receipt.ACCEPTED);
    assertThat(send(1, whole(10))).isEqualTo(Receipt.REFUSED);
    assertThat(appended).hasSize(1);
  }

  @Test
  void asksForTheBodiesOfABlockThatItCannotLoad() {
    RelayCalls.Send stubs =
        request(
            1,
            List.of(new BlockRef(new NodeId(2), 1, 0, 0, 0, 100, 0)),
            whole(10),
            new RelayCalls.Stub(0, Stubs.of(whole(10).batch(), 0, 0, 0)));

    assertThat(peers.call(SELF, RelayCalls.SEND, stubs).join()).isEqualTo(Receipt.BODIES_NEEDED);
    assertThat(appended).isEmpty();
  }

  @Test
  void boundsTheBatchesThatNoPartitionHasTaken() {
    for (int call = 1; call <= 8; call++) {
      assertThat(send(call, whole(8 << 20))).isEqualTo(Receipt.ACCEPTED);
    }
    assertThat(send(9, whole(10))).isEqualTo(Receipt.REFUSED);
    appended.getFirst().onTaken().run();
    assertThat(send(10, whole(10))).isEqualTo(Receipt.ACCEPTED);
  }

  @Test
  void aReplacedPollTakesNoResults() {
    var replaced = peers.call(SELF, RelayCalls.POLL, 7L);
    BatchInfo first = new BatchInfo(BatchHeader.SIZE_BYTES, 1, 0, 3, (short) -1, 0);
    var current = peers.call(SELF, RelayCalls.POLL, 7L);
    send(1, new RelayCalls.Absent(first, true));
    assertThat(appended.getFirst().request().info()).isEqualTo(first);
    appended.getFirst().request().onResult().accept(ACKED);
    var results = new ArrayList<>(current.join());
    appended.getFirst().request().onResult().accept(ACKED);

    assertThat(replaced.join()).isEmpty();
    results.addAll(peers.call(SELF, RelayCalls.POLL, 7L).join());
    assertThat(results).hasSize(2).containsOnly(new RelayCore.Result<>(1, ACKED));
  }

  @Test
  void theBytesOfItsCallsStayTheSame() {
    ByteBuffer bytes = ByteBuffer.wrap(new byte[] {1, 2});
    RelayCalls.Send send =
        new RelayCalls.Send(
            7,
            1,
            List.of(new BlockRef(SELF, 2, 3, 4, 5, 6, 7)),
            Stream.of(
                    new RelayCalls.Whole(Route.SLOW, bytes),
                    new RelayCalls.Stub(0, bytes),
                    new RelayCalls.Absent(new BatchInfo(61, 1, 2, 3, (short) 4, 5), true))
                .map(
                    each ->
                        new RelayCalls.Batch(
                            8, 9, PARTITION, new TransactionalWrite("t", true), each))
                .toList());
    List<RelayCore.Result<AppendResult>> results =
        Stream.of(
                ACKED,
                new AppendResult.Refused(
                    AppendResult.Reason.NOT_VERIFIED, "m", TransactionError.NOT_COORDINATOR),
                new AppendResult.Unknown("u"))
            .map(each -> new RelayCore.Result<AppendResult>(1, each))
            .toList();

    byte[] request = RelayCalls.SEND.request().encode(send);
    byte[] response = RelayCalls.POLL.response().encode(results);
    assertThat(RelayCalls.SEND.request().decode(request)).isEqualTo(send);
    assertThat(RelayCalls.POLL.response().decode(response)).isEqualTo(results);
    assertThat(HexFormat.of().formatHex(request) + " " + HexFormat.of().formatHex(response))
        .isEqualTo(
            "0101000000000000000701010000000100000000000000020000000000000003000000000000"
                + "0004000000050000000600000007030800000000000000090000000000000001000000000000"
                + "0001000000000100017401010004534c4f570000000201020800000000000000090000000000"
                + "0000010000000000000001000000000100017401020000000002010208000000000000000900"
                + "000000000000010000000000000001000000000100017401030000003d000000010000000000"
                + "00000200000000000000030004000000050005504c41494effffffff01 03010100000000000"
                + "00005000000000000000000ffffffffffffffff0102000c4e4f545f564552494649454400016"
                + "d01000f4e4f545f434f4f5244494e41544f520103000175");
  }
}
