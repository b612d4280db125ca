package io.floe.multijvm.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;

/// Switches the offloads of a network device, as `ethtool -K` does. Few machines have that program,
/// and `ip` has no such command.
///
/// Source: `linux/ethtool.h` and netdevice(7).
@SuppressWarnings("restricted")
final class Offloads {
  /// TSO and its counterpart for UDP.
  static final Pattern SEGMENTATION = Pattern.compile("tx-(tcp.*|udp)-segmentation");

  static final Pattern GRO = Pattern.compile("rx-gro");

  private static final int O_RDONLY = 0;
  private static final int CLONE_NEWNET = 0x40000000;
  private static final int AF_INET = 2;
  private static final int SOCK_DGRAM = 2;
  private static final long SIOCETHTOOL = 0x8946;
  private static final int IFREQ_BYTES = 40;
  private static final int IFNAMSIZ = 16;
  private static final int ETHTOOL_GSTRINGS = 0x1b;
  private static final int ETHTOOL_GSSET_INFO = 0x37;
  private static final int ETHTOOL_SFEATURES = 0x3b;
  private static final int ETHTOOL_F_WISH = 2;
  private static final int ETH_SS_FEATURES = 4;
  private static final int ETH_GSTRING_LEN = 32;

  private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO_OFFSET =
      CALL_STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
  private static final Function OPEN = Function.of("open", 2, ADDRESS, JAVA_INT);
  private static final Function SETNS = Function.of("setns", -1, JAVA_INT, JAVA_INT);
  private static final Function SOCKET = Function.of("socket", -1, JAVA_INT, JAVA_INT, JAVA_INT);
  private static final Function IOCTL = Function.of("ioctl", 2, JAVA_INT, JAVA_LONG, ADDRESS);
  private static final Function CLOSE = Function.of("close", -1, JAVA_INT);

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
    FutureTask<Boolean> task = new FutureTask<>(() -> setHere(namespace, device, features, isOn));
    // A thread stays in the namespace that it enters, so this one does nothing else.
    Thread.ofPlatform().name("offloads").start(task);
    String what = "cannot switch " + features + (isOn ? " on" : " off") + " for " + device;
    try {
      if (!task.get()) {
        throw new IOException(what + ": the device refuses");
      }
    } catch (ExecutionException e) {
      throw new IOException(what + ": " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(what + ": interrupted", e);
    }
  }

  private static boolean setHere(Path namespace, String device, Pattern features, boolean isOn)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int file = OPEN.call(arena, arena.allocateFrom(namespace.toString()), O_RDONLY);
      try {
        SETNS.call(arena, file, CLONE_NEWNET);
      } finally {
        CLOSE.call(arena, file);
      }
      int socket = SOCKET.call(arena, AF_INET, SOCK_DGRAM, 0);
      try {
        return new Offloads(arena, socket, device).change(features, isOn);
      } finally {
        CLOSE.call(arena, socket);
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
    MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
    request.asSlice(0, IFNAMSIZ).setString(0, device);
    request.set(ADDRESS, IFNAMSIZ, command);
    return IOCTL.call(arena, socket, SIOCETHTOOL, request);
  }

  /// A function of the C library that returns an `int`, which is negative after an error.
  private record Function(String name, MethodHandle handle) {
    /// @param fixed the number of arguments before the variadic ones; -1 if it has none of those
    static Function of(String name, int fixed, MemoryLayout... arguments) {
      Linker linker = Linker.nativeLinker();
      List<Linker.Option> options = new ArrayList<>();
      options.add(Linker.Option.captureCallState("errno"));
      if (fixed >= 0) {
        options.add(Linker.Option.firstVariadicArg(fixed));
      }
      return new Function(
          name,
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow(name),
              FunctionDescriptor.of(JAVA_INT, arguments),
              options.toArray(Linker.Option[]::new)));
    }

    int call(Arena arena, Object... arguments) throws IOException {
      MemorySegment state = arena.allocate(CALL_STATE);
      int result;
      try {
        result = (int) handle.bindTo(state).invokeWithArguments(arguments);
      } catch (Throwable e) {
        throw new IllegalStateException("cannot call " + name, e);
      }
      if (result < 0) {
        throw new IOException(name + " failed with errno " + state.get(JAVA_INT, ERRNO_OFFSET));
      }
      return result;
    }
  }
}
