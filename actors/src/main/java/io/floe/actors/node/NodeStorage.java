package io.floe.actors.node;

import com.typesafe.config.Config;
import io.floe.api.jobs.Jobs;
import io.floe.model.TemporaryDirectories;
import io.floe.model.batch.NativeCodecs;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.log.DirectoryLock;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directories of a running node: locked, checked, and with the store open.
///
/// Thread-safety: any thread.
record NodeStorage(
    DirectoryLock lock, IdentityFile identity, SegmentStore store, GenerationWriter generations)
    implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStorage.class);

  @FunctionalInterface
  interface Opener {
    SegmentStore open(StoreSettings settings, StoreDirectories directories) throws StoreException;
  }

  /// Leaves nothing open if it fails.
  static NodeStorage open(NodeSettings settings, Config floe, Opener opener, Jobs jobs)
      throws NodeStartException, StoreException, IOException {
    StoreSettings storeSettings;
    StoreDirectories directories;
    try {
      storeSettings = StoreConfig.settings(settings.dataDir(), floe);
      directories = StoreConfig.directories(settings.dataDir(), floe);
    } catch (IllegalArgumentException e) {
      throw new NodeStartException("the configuration is wrong: " + e.getMessage(), e);
    }
    NodeIdentity.createDirectory(settings.dataDir());
    DirectoryLock lock = DirectoryLock.acquire(settings.dataDir());
    SegmentStore store = null;
    NodeStorage opened = null;
    try {
      StoppedNode.requireNoPendingRecovery(settings.dataDir());
      SecurityRequirement.check(settings.dataDir(), floe.atKey("floe"));
      NodeIdentity.requireNumber(settings);
      NodeIdentity found = NodeIdentity.loadOrMake(settings.dataDir(), settings.nodeId());
      String address = settings.advertisedCluster().toString();
      var claims = new ClaimFile(settings.dataDir(), found, address, settings.foundCluster());
      var peers = new PeersFile(settings.dataDir(), jobs);
      prepareMetadataDirectories(settings.dataDir());
      prepareCodecs(settings.dataDir());
      // Before the store opens, because that already moves and deletes segments.
      DirectoryGenerations generations = new DirectoryGenerations(settings.dataDir(), directories);
      generations.requireCurrent(found.clusterId());
      store = opener.open(storeSettings, directories);
      IdentityFile identity =
          new IdentityFile(settings.dataDir(), found, store.incarnation(), peers, claims);
      var writer =
          new GenerationWriter(jobs, generations, identity::clusterId, GenerationWriter.INTERVAL);
      opened = new NodeStorage(lock, identity, store, writer);
      return opened;
    } finally {
      if (opened == null) {
        if (store != null) {
          store.close();
        }
        lock.close();
      }
    }
  }

  private static void prepareMetadataDirectories(Path dataDir) throws NodeStartException {
    try {
      MetadataDirectories.prepare(dataDir);
    } catch (IOException e) {
      throw new NodeStartException(
          "the metadata directories in " + dataDir + " cannot be made: " + DurableFiles.reason(e),
          e);
    }
  }

  private static void prepareCodecs(Path dataDir) {
    if (!NativeCodecs.prepare(dataDir)) {
      LOG.warn(
          "zstd may be unavailable, and snappy slow: their native libraries can be run neither from"
              + " java.io.tmpdir ({}) nor from the data directory; set java.io.tmpdir to a writable"
              + " directory that is not mounted noexec",
          TemporaryDirectories.standard());
    }
  }

  @Override
  public void close() {
    store.close();
    generations.close();
    try {
      identity.discardIfUnused();
    } catch (IOException e) {
      LOG.atError()
          .addKeyValue("cause", e.toString())
          .log("cannot discard the unused cluster; empty the data directory to rejoin");
    }
    lock.close();
  }
}
