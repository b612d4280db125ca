package io.floe.actors.transit;

import io.floe.consensus.replication.message.BlockRef;
import io.floe.model.NodeId;
import io.floe.model.ObjectKey;
import io.floe.model.metadata.MetadataState;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.io.DirectBufferInputStream;

/// Puts parcels into the object store and reads their blocks. A parcel is its blocks, one after the
/// other. It has no header or index, because only stubs refer to it.
///
/// Thread-safety: any thread that may block.
final class ParcelStore {
  private final NodeId self;
  private final ObjectStore store;
  private final Supplier<MetadataState> metadata;
  private final TransitMetrics metrics;
  private final SecureRandom nonces = new SecureRandom();

  ParcelStore(
      NodeId self, ObjectStore store, Supplier<MetadataState> metadata, TransitMetrics metrics) {
    this.self = self;
    this.store = store;
    this.metadata = metadata;
    this.metrics = metrics;
  }

  /// Returns the places of the blocks, in their order.
  List<BlockRef> put(long parcel, List<Block> blocks) throws ObjectStoreException {
    long sweep = metadata.get().tiering().sweep();
    long nonce = nonces.nextLong();
    List<BlockRef> places = new ArrayList<>();
    MessageDigest md5 = ObjectBody.newMd5();
    int sizeBytes = 0;
    for (Block block : blocks) {
      places.add(
          new BlockRef(self, parcel, sweep, nonce, sizeBytes, block.sizeBytes(), block.crc()));
      block.buffers().forEach(md5::update);
      sizeBytes += block.sizeBytes();
    }
    ObjectBody body = new ObjectBody(sizeBytes, ObjectBody.finish(md5), () -> content(blocks));
    long startNanos = System.nanoTime();
    try {
      store.put(key(places.getFirst()), body);
    } finally {
      metrics.puts.record(System.nanoTime() - startNanos);
    }
    return places;
  }

  /// Fills a block that has the place's size.
  void get(BlockRef place, Block block) throws ObjectStoreException {
    long startNanos = System.nanoTime();
    try {
      store.get(key(place), place.position(), block.buffers());
    } finally {
      metrics.gets.record(System.nanoTime() - startNanos);
    }
    if (block.crc() != place.crc()) {
      throw new ObjectStoreException(
          ObjectStoreException.Kind.CORRUPT, key(place) + " has a wrong checksum");
    }
  }

  /// Fails in another bucket or on a volume that is not mounted, where no sweep would find parcels.
  void requireMarker() throws ObjectStoreException {
    store.get(ObjectKey.marker(metadata.get().clusterId()), 0, List.of(ByteBuffer.allocate(1)));
  }

  private String key(BlockRef place) {
    return place.key(metadata.get().clusterId()).toString();
  }

  private static InputStream content(List<Block> blocks) {
    List<DirectBufferInputStream> pages =
        blocks.stream()
            .flatMap(block -> block.buffers().stream())
            .map(page -> new DirectBufferInputStream(new UnsafeBuffer(page)))
            .toList();
    return new SequenceInputStream(Collections.enumeration(pages));
  }
}
