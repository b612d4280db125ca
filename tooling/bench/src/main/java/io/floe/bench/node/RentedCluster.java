package io.floe.bench.node;

import io.floe.multijvm.net.LoopVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The hosts and volumes of one system.
///
/// @param directory for the server, with a link to a volume in the place of each data directory
/// @param volumes those of the nodes in the order of their ids, and then any others
record RentedCluster(Path directory, Hosts hosts, List<LoopVolume> volumes) {
  static RentedCluster rent(RentedHardware hardware, Path directory, Hosts hosts, long volumeBytes)
      throws IOException {
    List<LoopVolume> volumes = new ArrayList<>();
    for (int id = 1; id <= hosts.count(); id++) {
      LoopVolume volume = hardware.volume(volumeBytes);
      volumes.add(volume);
      // Not the volume's root, because Kafka refuses a directory with lost+found in it.
      Path data = Files.createDirectory(volume.directory().resolve("data"));
      Files.createSymbolicLink(directory.resolve("data-" + id), data);
    }
    return new RentedCluster(directory, hosts, List.copyOf(volumes));
  }

  RentedCluster with(LoopVolume another) {
    List<LoopVolume> all = new ArrayList<>(volumes);
    all.add(another);
    return new RentedCluster(directory, hosts, List.copyOf(all));
  }

  List<Path> disks() {
    return volumes.stream().map(LoopVolume::directory).toList();
  }

  /// Their numbers in the network.
  List<Integer> nodes() {
    return IntStream.rangeClosed(1, hosts.count()).map(id -> hosts.offset() + id).boxed().toList();
  }

  List<LoopVolume.Counters> counters() throws IOException {
    List<LoopVolume.Counters> counters = new ArrayList<>();
    for (LoopVolume volume : volumes) {
      counters.add(volume.counters());
    }
    return counters;
  }
}
