package io.floe.gateway;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.actors.node.NodeStartException;
import io.floe.testsupport.disk.SimulatedDisk;
import io.floe.testsupport.disk.SyncGate;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// A real single node whose disk holds all syncs once [#UNSYNCED] has been written.
public final class NodeOnSimulatedDisk implements AutoCloseable {
  private static final String MARKER = "never-synced.";

  /// What a test puts into the data of the request that is to wait for its sync.
  public static final String UNSYNCED = MARKER + MARKER;

  private final SimulatedDisk disk;
  private final FloeNode node;

  /// @param dir a temporary directory
  public NodeOnSimulatedDisk(Path dir) throws NodeStartException {
    Path dataDir = dir.resolve("data");
    disk = SimulatedDisk.mount(dataDir);
    disk.syncs().holdAfterWriteOf(MARKER);
    node =
        FloeNode.start(
            new NodeSettings(
                dataDir,
                null,
                new HostPort("127.0.0.1", 0),
                List.of(),
                false,
                new HostPort("127.0.0.1", 9092),
                ConfigFactory.parseString("floe.node.drain-timeout = 200 ms")));
  }

  public LogService log() {
    return node.log();
  }

  public SyncGate syncs() {
    return disk.syncs();
  }

  /// Waits until [#UNSYNCED] is written and its sync is held, then cuts the power.
  public void cutPowerBeforeTheSync() throws InterruptedException, TimeoutException {
    disk.syncs().awaitHeld();
    disk.cutPower();
  }

  @Override
  public void close() {
    disk.close();
    node.close();
  }
}
