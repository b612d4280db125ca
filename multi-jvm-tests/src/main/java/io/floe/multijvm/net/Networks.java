package io.floe.multijvm.net;

import java.io.IOException;

/// Chooses the best network that the machine allows.
public final class Networks {
  private Networks() {}

  /// Namespaces where the kernel allows them, else loopback.
  ///
  /// @throws IOException when the kernel allows them and a program for them is missing: then a
  ///   fault test must fail rather than do without its faults
  public static Network open() throws IOException {
    RunRegistry registry = RunRegistry.current();
    if (!mayMakeNamespaces()) {
      return new Loopback(
          "this process may not make network namespaces (run it as root, or by 'unshare -Urnm')");
    }
    for (String program : new String[] {"ip", "nft", "nsenter"}) {
      if (!Programs.succeeds("sh", "-c", "command -v " + program)) {
        throw new IOException(
            "'"
                + program
                + "' is missing, without which there are no partitions: install iproute2, nftables"
                + " and util-linux");
      }
    }
    return Namespaces.create(registry);
  }

  /// Everything on loopback, whatever the machine allows.
  public static Network loopback() {
    return new Loopback("as requested");
  }

  private static boolean mayMakeNamespaces() {
    return Programs.succeeds("unshare", "-n", "true");
  }
}
