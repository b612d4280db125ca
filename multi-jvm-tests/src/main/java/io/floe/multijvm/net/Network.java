package io.floe.multijvm.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/// Where the nodes of one test cluster live, and what passes between them. Node 0 is the process of
/// the test with its clients.
///
/// Thread-safety: one thread at a time changes what passes.
public interface Network extends AutoCloseable {
  /// The test's own end.
  int CLIENTS = 0;

  /// Whether [#drop] works.
  boolean canDrop();

  /// What it is, for people.
  String describe();

  /// IP address of a node, which is made when it is not there yet.
  String address(int node) throws IOException;

  /// What a command line has to begin with to run where the node lives. It replaces itself with the
  /// command, so that the process keeps its id.
  List<String> enter(int node) throws IOException;

  /// An executable that runs `program` where the node lives: the program itself on loopback, and
  /// otherwise `script`, which is written for that.
  default Path entrance(int node, Path program, Path script) throws IOException {
    return prefixed(enter(node), program, script);
  }

  /// An executable that runs `prefix` with `program` and its own arguments: the program itself if
  /// the prefix is empty, and otherwise `script`, which is written for that.
  static Path prefixed(List<String> prefix, Path program, Path script) throws IOException {
    if (prefix.isEmpty()) {
      return program;
    }
    String text = "#!/bin/sh\nexec " + String.join(" ", prefix) + " '" + program + "' \"$@\"\n";
    if (!Files.exists(script) || !Files.readString(script).equals(text)) {
      Files.writeString(script, text);
      Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    return script;
  }

  /// Gives a node another IP address. The old one vanishes, so its connections get no reset.
  void renumber(int node) throws IOException;

  /// Makes a node reachable for [#CLIENTS] only through one mapped TCP port, as a container is.
  /// Other nodes cannot use the mapped port.
  void mapPort(int node, int outsidePort, int insidePort) throws IOException;

  /// From now on loses all that `from` sends to `to`. Idempotent.
  void drop(int from, int to) throws IOException;

  /// From now on loses all datagrams (UDP: the data plane) that `from` sends to `to`, and nothing
  /// else. Idempotent.
  void dropDatagrams(int from, int to) throws IOException;

  /// From now on loses the datagrams from `from` to `to` whose IP packets have more than so many
  /// bytes. Idempotent.
  void dropDatagramsAbove(int from, int to, int bytes) throws IOException;

  /// From now on loses all that `from` sends to `to` by TCP (metadata and membership), and nothing
  /// else. Idempotent.
  void dropStreams(int from, int to) throws IOException;

  /// From now on loses so many of a thousand packets that `from` sends to `to`.
  void lose(int from, int to, int perMille) throws IOException;

  /// Packets from one to the other that were lost since the last [#heal].
  long lost(int from, int to) throws IOException;

  /// Everything passes again.
  void heal() throws IOException;

  /// Everything that is sent to one node passes again.
  void heal(int to) throws IOException;

  /// Takes it down. No process may live in it any more.
  @Override
  void close() throws IOException;
}
