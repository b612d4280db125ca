package io.floe.multijvm.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Switches the offloads of a network device, as `ethtool -K` does. Few machines have that program,
/// and `ip` has no such command.
///
/// Source: `linux/ethtool.h` and netdevice(7).
final class Offloads {
  /// TSO and its counterpart for UDP.
  static final Pattern SEGMENTATION = Pattern.compile("tx-(tcp.*|udp)-segmentation");

  static final Pattern GRO = Pattern.compile("rx-gro");

  private static final int AF_INET = 2;
  private static final int SOCK_DGRAM = 2;
  private static final long SIOCETHTOOL = 0x8946;
  private static final int ETHTOOL_GSTRINGS = 0x1b;
  private static final int ETHTOOL_GSSET_INFO = 0x37;
  private static final int ETHTOOL_SFEATURES = 0x3b;
  private static final int ETHTOOL_F_WISH = 2;
  private static final int ETH_SS_FEATURES = 4;
  private static final int ETH_GSTRING_LEN = 32;

  private static final Libc.Function SOCKET =
      Libc.Function.of("socket", -1, JAVA_INT, JAVA_INT, JAVA_INT);

  private final Arena arena;
  private final int socket;
  private final String device;

  private Offloads(Arena arena, int socket, String device) {
    this.arena = arena;
    this.socket = socket;
    this.device = device;
  }

  /// @param namespace the file of the device's network namespace
  /// @param features matches the names that `ethtool -k` lists
  static void set(Path namespace, String device, Pattern features, boolean isOn)
      throws IOException {
    String what = "cannot switch " + features + (isOn ? " on" : " off") + " for " + device;
    boolean isSet;
    try {
      isSet = Libc.inNamespace(namespace, () -> setHere(device, features, isOn));
    } catch (IOException e) {
      throw new IOException(what + ": " + e.getMessage(), e);
    }
    if (!isSet) {
      throw new IOException(what + ": the device refuses");
    }
  }

  private static boolean setHere(String device, Pattern features, boolean isOn) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int socket = SOCKET.call(arena, AF_INET, SOCK_DGRAM, 0);
      try {
        return new Offloads(arena, socket, device).change(features, isOn);
      } finally {
        Libc.CLOSE.call(arena, socket);
      }
    }
  }

  /// `struct ethtool_sfeatures`: command, size, then a mask and a value for each 32 features.
  private boolean change(Pattern features, boolean isOn) throws IOException {
    List<String> names = featureNames();
    int blocks = Math.ceilDiv(names.size(), Integer.SIZE);
    int[] words = new int[2 + 2 * blocks];
    words[0] = ETHTOOL_SFEATURES;
    words[1] = blocks;
    for (int bit = 0; bit < names.size(); bit++) {
      if (features.matcher(names.get(bit)).matches()) {
        int mask = 2 + 2 * (bit / Integer.SIZE);
        words[mask] |= 1 << (bit % Integer.SIZE);
        words[mask + 1] = isOn ? words[mask] : 0;
      }
    }
    return (ethtool(arena.allocateFrom(JAVA_INT, words)) & ETHTOOL_F_WISH) == 0;
  }

  /// By bit number, which differs between kernels.
  private List<String> featureNames() throws IOException {
    // struct ethtool_sset_info: command, padding, a mask of string sets, their sizes.
    MemorySegment info = arena.allocate(JAVA_LONG, 3);
    info.set(JAVA_INT, 0, ETHTOOL_GSSET_INFO);
    info.set(JAVA_LONG, 8, 1L << ETH_SS_FEATURES);
    ethtool(info);
    int count = info.get(JAVA_INT, 16);
    // struct ethtool_gstrings: command, string set, size, the strings.
    MemorySegment strings = arena.allocate(12 + (long) count * ETH_GSTRING_LEN, Integer.BYTES);
    strings.set(JAVA_INT, 0, ETHTOOL_GSTRINGS);
    strings.set(JAVA_INT, 4, ETH_SS_FEATURES);
    strings.set(JAVA_INT, 8, count);
    ethtool(strings);
    List<String> names = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      names.add(strings.getString(12 + i * ETH_GSTRING_LEN));
    }
    return names;
  }

  private int ethtool(MemorySegment command) throws IOException {
    MemorySegment request = arena.allocate(Libc.IFREQ_BYTES, Long.BYTES);
    request.asSlice(0, Libc.IFNAMSIZ).setString(0, device);
    request.set(ADDRESS, Libc.IFNAMSIZ, command);
    return Libc.IOCTL.call(arena, socket, SIOCETHTOOL, request);
  }
}
