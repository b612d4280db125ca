package io.floe.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverSpaceTest {
  private static final TransportSettings DEFAULTS =
      TransportSettings.of(new NodeId(1), Station.CLUSTER, new ProcessIncarnation(1), Station.ANY);

  private Path shm;
  private Path tmp;

  @BeforeEach
  void makeDirectories(@TempDir Path root) throws IOException {
    shm = Files.createDirectory(root.resolve("shm"));
    tmp = Files.createDirectory(root.resolve("tmp"));
  }

  /// File systems of these sizes, less what is in them.
  private DriverSpace space(long shmBytes, long tmpBytes) {
    return new DriverSpace(
        shm,
        tmp,
        path -> (path.equals(shm) ? shmBytes : tmpBytes) - DriverSpace.usedBytes(path.toFile()));
  }

  @Test
  void choosesByTheNumberOfPeers() throws Exception {
    DriverSpace space = space(64 << 20, 200 << 20);

    assertThat(space.choose(DEFAULTS, 0)).isEqualTo(shm);
    assertThat(space.choose(DEFAULTS, 2)).isEqualTo(tmp);
    assertThatThrownBy(() -> space.choose(DEFAULTS, 4))
        .isInstanceOf(TransportException.class)
        .hasMessageStartingWith("234 MiB are needed for 4 peers, but " + shm + " has room for 64")
        .hasMessageContaining(tmp + " has room for 200 MiB")
        .hasMessageContaining("floe.replication.term-length");
  }

  @Test
  void aConfiguredDirectoryIsNeverLeft() throws Exception {
    TransportSettings settings = Station.settings(1, 1).directory(shm).build();
    DriverSpace space = space(DriverSpace.bytesNeeded(settings, 1), Long.MAX_VALUE);
    try (DriverHome home = DriverHome.create(shm, settings)) {
      assertThat(space.grow(settings, 1, home)).isEqualTo(shm);
      assertThatThrownBy(() -> space.grow(settings, 2, home))
          .hasMessageContaining("needed for 2 peers, but " + shm + " has room for");
    }
  }

  @Test
  void theDriverMovesWhenALaterPeerDoesNotFitIntoSharedMemory() throws Exception {
    TransportSettings settings = Station.settings(1, 1).peersExpected(0).build();
    DriverSpace space = space(DriverSpace.bytesNeeded(settings, 1), Long.MAX_VALUE);
    try (Station a = new Station(settings, space, InetAddress::getByName);
        Station b = Station.start(2);
        Station c = Station.start(3)) {
      Station.connect(a, b);
      assertThat(tmp).isEmptyDirectory();

      Station.connect(a, c);
      assertThat(shm).isEmptyDirectory();
      assertThat(tmp).isNotEmptyDirectory();
      Station.await("a new session", () -> b.events.size() == 3);
      a.send(b, StreamKind.DATA, new byte[] {7});
      assertThat(b.awaitMessage().bytes()).containsExactly(7);
    }
    assertThat(tmp).isEmptyDirectory();
  }
}
