package io.floe.bench.node;

import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Where the nodes of one cluster run. Their ids start at 1.
///
/// @param offset what is added to an id to get the network's node, so that clusters can share it
record Hosts(Network network, int offset, int count) {
  static Hosts loopback(int count) {
    return new Hosts(Networks.loopback(), 0, count);
  }

  String address(int id) throws IOException {
    return network.address(offset + id);
  }

  /// See [Network#enter].
  List<String> enter(int id) throws IOException {
    return network.enter(offset + id);
  }

  /// See [Network#entrance].
  Path entrance(int id, Path program, Path script) throws IOException {
    return network.entrance(offset + id, program, script);
  }
}
