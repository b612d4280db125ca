package io.floe.multijvm.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.TreeMap;

/// The name service of a test cluster: a file that the nodes' JVMs read at every uncached lookup.
///
/// Thread-safety: none.
public final class HostsFile {
  private final Path file;
  private final Map<Integer, String> addresses = new TreeMap<>();

  HostsFile(Path file) throws IOException {
    this.file = file;
    write();
  }

  public static String name(int node) {
    return "floe-" + node + ".test";
  }

  /// Lets a node's name resolve to an IP address.
  public void publish(int node, String address) throws IOException {
    addresses.put(node, address);
    write();
  }

  /// Makes a node's name unknown.
  public void withdraw(int node) throws IOException {
    addresses.remove(node);
    write();
  }

  String javaOption() {
    return "-Djdk.net.hosts.file=" + file;
  }

  private void write() throws IOException {
    StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
    addresses.forEach((node, address) -> text.append(address + " " + name(node) + "\n"));
    Path next = Files.writeString(file.resolveSibling("hosts.next"), text);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
