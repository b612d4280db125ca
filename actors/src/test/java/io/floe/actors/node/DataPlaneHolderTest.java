package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.ReplicationRig;
import io.floe.api.jobs.Jobs;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataPlaneHolderTest {
  @TempDir Path dir;

  /// Nobody else would close it, and the next life of the node could not take its port.
  @Test
  void closesWhatIsOpenedAfterTheEndOfTheNode() throws Exception {
    DataPlaneHolder plane = new DataPlaneHolder(new Jobs(Thread::new), null, Duration.ZERO);
    plane.close();
    DataPlane late = ReplicationRig.plane(dir);
    int port = late.address().port();
    plane.opened(late);
    assertThat(plane.get()).isNull();
    try (DatagramSocket next =
        new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
      assertThat(next.isBound()).isTrue();
    }
  }
}
