package io.floe.actors.transit;

import static io.floe.actors.transit.TransitRig.FOLLOWERS;
import static io.floe.actors.transit.TransitRig.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.FrameQueue;
import io.floe.consensus.transit.Route;
import io.floe.model.batch.BatchHeader;
import io.floe.testsupport.Waits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BlockLoaderTest {
  private static final int BODY_BYTES = 100_000;

  private final TransitRig rig = new TransitRig(1 << 20, BODY_BYTES, NEVER);

  /// Room for one block.
  private final PagePool pages = new PagePool(2 * PagePool.PAGE_BYTES);

  private BlockLoader loader =
      new BlockLoader(rig.store, pages, rig.parcels, rig.jobs, NEVER, NEVER);

  @AfterEach
  void close() {
    rig.close();
  }

  private BlockRef upload() {
    rig.send(FOLLOWERS, BODY_BYTES);
    return rig.next(BODY_BYTES, Route.STORE).block();
  }

  private static ByteBuffer stub(int bodyBytes, int position) {
    return Stubs.of(TransitRig.batch(bodyBytes), 0, 0, position);
  }

  private ReceivedStubs receive(BlockRef block, ByteBuffer stubs) {
    ReceivedStubs received = new ReceivedStubs(stubs, loader.join(block));
    Waits.await().until(() -> received.bodies() != FrameQueue.Bodies.LOADING);
    return received;
  }

  private FrameQueue.Bodies load(BlockRef block) {
    ReceivedStubs received = receive(block, stub(BODY_BYTES, 0));
    received.release();
    return received.bodies();
  }

  @Test
  void loadsABlockOnceForAllFrames() {
    BlockRef block = upload();

    for (int frame = 0; frame < 3; frame++) {
      ReceivedStubs received = receive(block, stub(BODY_BYTES, 0));
      assertThat(received.rebuild().equals(TransitRig.batch(BODY_BYTES))).isTrue();
      received.release();
    }

    assertThat(rig.objects.gets).hasValue(1);
  }

  @Test
  void evictsOnlyBlocksThatNoFrameHolds() {
    BlockRef first = upload();
    ReceivedStubs held = receive(first, stub(BODY_BYTES, 0));
    BlockRef second = upload();
    assertThat(load(second)).isEqualTo(FrameQueue.Bodies.LOST);
    assertThat(load(first)).isEqualTo(FrameQueue.Bodies.PRESENT);

    held.release();

    assertThat(load(second)).isEqualTo(FrameQueue.Bodies.PRESENT);
  }

  @Test
  void avoidsAStoreThatCorruptsOrLosesParcels() {
    List<BlockRef> blocks = List.of(upload(), upload(), upload(), upload());
    rig.objects.objects.values().forEach(bytes -> bytes[70_000] ^= 1);
    assertThat(load(blocks.get(0))).isEqualTo(FrameQueue.Bodies.LOST);
    rig.objects.objects.clear();
    assertThat(load(blocks.get(1))).isEqualTo(FrameQueue.Bodies.LOST);
    assertThat(load(blocks.get(2))).isEqualTo(FrameQueue.Bodies.LOST);

    Waits.await().until(() -> rig.parcels.avoidedFor() == Route.FAILED);
    assertThat(load(blocks.get(3))).isEqualTo(FrameQueue.Bodies.LOST);
    assertThat(rig.objects.gets).hasValue(3);
  }

  @Test
  void givesUpOnADownloadThatHangs() {
    loader =
        new BlockLoader(
            rig.store, pages, rig.parcels, rig.jobs, Duration.ofMillis(10), Duration.ZERO);
    BlockRef block = upload();
    rig.objects.shut();

    assertThat(load(block)).isEqualTo(FrameQueue.Bodies.LOST);

    loader.expire();
    rig.objects.close();
    Waits.await().until(() -> pages.usedBytes() == 0);
  }

  @Test
  void rebuildsNothingFromStubsOutsideTheirBlock() {
    BlockRef block = upload();
    ByteBuffer twice = ByteBuffer.allocate(2 * Stubs.STUB_BYTES);
    twice.put(stub(BODY_BYTES, 0)).put(stub(BODY_BYTES, 0)).flip();

    for (ByteBuffer stubs :
        List.of(
            stub(BODY_BYTES, 1),
            stub(1, -1),
            stub(1, Integer.MAX_VALUE),
            stub(1, 0).putInt(BatchHeader.LENGTH, 0),
            stub(1, 0).putInt(BatchHeader.LENGTH, Integer.MAX_VALUE),
            stub(1, 0).limit(64),
            twice)) {
      assertThat(receive(block, stubs).rebuild().hasRemaining()).isFalse();
    }
  }
}
