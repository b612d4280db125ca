package io.floe.multijvm.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.time.Duration;

/// A tap device that receives each packet a fixed time after it has sent it, in order: a stand-in
/// for netem. Packets of up to 64 KiB pass uncut, so that one thread carries them at little cost.
///
/// Source: the kernel's `networking/tuntap.rst` and `linux/if_tun.h`.
///
/// Ownership: the device goes when this is closed, or with the process. Thread-safety: none.
@SuppressWarnings("restricted")
final class DelayLine implements AutoCloseable {
  private static final long TUNSETIFF = 0x400454ca;
  private static final long TUNSETOFFLOAD = 0x400454d0;
  private static final short IFF_TAP_NO_PI_VNET_HDR = 0x0002 | 0x1000 | 0x4000;
  private static final long TUN_F_CSUM_TSO = 0x01 | 0x02 | 0x04 | 0x08;
  private static final long TUN_F_USO = 0x20 | 0x40;
  private static final int O_NONBLOCK = 0x800;
  private static final short POLLIN = 1;

  /// The largest packet, with its Ethernet and virtio headers.
  private static final int SLOT_BYTES = (64 << 10) + 64;

  /// When they are all taken, packets wait in the device's queue.
  private static final int SLOTS = 512;

  /// How long an idle line takes to notice that it is closed.
  private static final long IDLE_NANOS = 50_000_000;

  private static final MethodHandle READ = bind("read", JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG);
  private static final MethodHandle WRITE =
      bind("write", JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG);
  private static final MethodHandle PPOLL =
      bind("ppoll", JAVA_INT, ADDRESS, JAVA_LONG, ADDRESS, ADDRESS);

  private final int tap;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("delay-line").unstarted(this::run);
  private final long delayNanos;
  private final long[] dueNanos = new long[SLOTS];
  private final long[] lengths = new long[SLOTS];
  private volatile boolean isClosed;

  private DelayLine(int tap, Duration delay) {
    this.tap = tap;
    delayNanos = delay.toNanos();
  }

  private static MethodHandle bind(String name, MemoryLayout result, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, arguments));
  }

  /// Makes the device, which is still down.
  static DelayLine open(Path namespace, String device, Duration delay) throws IOException {
    DelayLine line = new DelayLine(Libc.inNamespace(namespace, () -> openTap(device)), delay);
    line.thread.start();
    return line;
  }

  private static int openTap(String device) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      int tap = Libc.OPEN.call(arena, arena.allocateFrom("/dev/net/tun"), Libc.O_RDWR | O_NONBLOCK);
      try {
        MemorySegment request = arena.allocate(Libc.IFREQ_BYTES, Long.BYTES);
        request.setString(0, device);
        request.set(JAVA_SHORT, Libc.IFNAMSIZ, IFF_TAP_NO_PI_VNET_HDR);
        Libc.IOCTL.call(arena, tap, TUNSETIFF, request);
        // Both or neither: with only TCP's offload, UDP would pay more for the delay.
        Libc.IOCTL.call(
            arena, tap, TUNSETOFFLOAD, MemorySegment.ofAddress(TUN_F_CSUM_TSO | TUN_F_USO));
        return tap;
      } catch (IOException e) {
        Libc.CLOSE.call(arena, tap);
        throw e;
      }
    }
  }

  private void run() {
    try (Arena arena = Arena.ofConfined()) {
      try {
        Libc.wakePromptly();
        carry(arena);
      } finally {
        Libc.CLOSE.call(arena, tap);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("the delay line failed", e);
    }
  }

  private void carry(Arena arena) throws Throwable {
    long slots = arena.allocate((long) SLOTS * SLOT_BYTES).address();
    // struct pollfd: descriptor, wanted events, returned events.
    MemorySegment poll = arena.allocate(JAVA_INT, 2);
    poll.set(JAVA_INT, 0, tap);
    MemorySegment timeout = arena.allocate(JAVA_LONG, 2);
    int first = 0;
    int count = 0;
    while (!isClosed) {
      long waitNanos = count == 0 ? IDLE_NANOS : dueNanos[first] - System.nanoTime();
      if (waitNanos <= 0) {
        // A packet that the kernel refuses is lost, as on a wire.
        var _ = (long) WRITE.invokeExact(tap, slots + (long) first * SLOT_BYTES, lengths[first]);
        first = (first + 1) % SLOTS;
        count--;
        continue;
      }
      int free = (first + count) % SLOTS;
      long address = slots + (long) free * SLOT_BYTES;
      long length = count == SLOTS ? 0 : (long) READ.invokeExact(tap, address, (long) SLOT_BYTES);
      if (length > 0) {
        lengths[free] = length;
        dueNanos[free] = System.nanoTime() + delayNanos;
        count++;
      } else {
        poll.set(JAVA_SHORT, 4, count == SLOTS ? 0 : POLLIN);
        timeout.set(JAVA_LONG, 0, waitNanos / 1_000_000_000);
        timeout.set(JAVA_LONG, 8, waitNanos % 1_000_000_000);
        var _ = (int) PPOLL.invokeExact(poll, 1L, timeout, MemorySegment.NULL);
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
