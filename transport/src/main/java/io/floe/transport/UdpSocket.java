package io.floe.transport;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.DatagramChannel;
import java.util.Set;
import org.agrona.UnsafeApi;
import org.jspecify.annotations.Nullable;

/// The Linux calls on a UDP socket that the JDK does not offer.
///
/// Errors: results are negative error numbers.
///
/// Thread-safety: the thread that also closes the channel, because descriptors are reused.
///
/// Source: udp(7), ip(7), ipv6(7), sendmsg(2), cmsg(3)
final class UdpSocket {
  // <asm-generic/errno-base.h> and <asm-generic/errno.h>
  static final int EIO = 5;
  static final int EBADF = 9;
  static final int EAGAIN = 11;
  static final int EINVAL = 22;
  static final int EMSGSIZE = 90;
  static final int ENOPROTOOPT = 92;
  static final int EOPNOTSUPP = 95;
  static final int ECONNREFUSED = 111;

  // <netinet/in.h> and <netinet/udp.h>
  private static final int IPPROTO_IP = 0;
  private static final int IP_MTU = 14;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_MTU = 24;
  private static final int SOL_UDP = 17;
  private static final int UDP_SEGMENT = 103;
  private static final int UDP_GRO = 104;

  /// The platforms whose constants and structures this class has.
  private static final boolean IS_SUPPORTED =
      "Linux".equals(System.getProperty("os.name"))
          && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch", ""));

  private final DatagramChannel channel;
  private final int descriptor;
  private final Arena arena = Arena.ofAuto();
  private final MemorySegment callState = arena.allocate(Linker.Option.captureStateLayout());
  private final MemorySegment option = arena.allocate(JAVA_INT);
  private final MemorySegment optionLength = arena.allocate(JAVA_INT);
  private final MemorySegment msghdr = arena.allocate(56, 8);
  private final MemorySegment iovec = arena.allocate(16, 8);
  private final MemorySegment cmsghdr = arena.allocate(24, 8);

  private UdpSocket(DatagramChannel channel, int descriptor) {
    this.channel = channel;
    this.descriptor = descriptor;
    msghdr.set(ADDRESS, 16, iovec); // msg_iov
    msghdr.set(JAVA_LONG, 24, 1); // msg_iovlen
    msghdr.set(ADDRESS, 32, cmsghdr); // msg_control
    msghdr.set(JAVA_LONG, 40, cmsghdr.byteSize()); // msg_controllen
    cmsghdr.set(JAVA_LONG, 0, 16 + Short.BYTES); // cmsg_len
    cmsghdr.set(JAVA_INT, 8, SOL_UDP); // cmsg_level
    cmsghdr.set(JAVA_INT, 12, UDP_SEGMENT); // cmsg_type
  }

  /// Returns null on another platform, without native access, or if the JDK hides the descriptor.
  static @Nullable UdpSocket of(DatagramChannel channel) {
    if (!IS_SUPPORTED || !UdpSocket.class.getModule().isNativeAccessEnabled()) {
      return null;
    }
    try {
      long offset = UnsafeApi.objectFieldOffset(channel.getClass().getDeclaredField("fdVal"));
      return new UdpSocket(channel, UnsafeApi.getInt(channel, offset));
    } catch (NoSuchFieldException _) {
      return null;
    }
  }

  /// Whether the kernel knows `UDP_SEGMENT`. One that does not would ignore the segment size, and
  /// send one large datagram.
  boolean canSegment() {
    return setOption(UDP_SEGMENT, 0) == 0;
  }

  /// Lets one read return several datagrams of one sender.
  boolean enableReceiveOffload() {
    return setOption(UDP_GRO, 1) == 0;
  }

  /// The MTU of the route to the connected peer.
  int routeMtu(boolean isIpv6) {
    optionLength.set(JAVA_INT, 0, Integer.BYTES);
    int level = isIpv6 ? IPPROTO_IPV6 : IPPROTO_IP;
    int name = isIpv6 ? IPV6_MTU : IP_MTU;
    try {
      int result =
          (int)
              LibC.GETSOCKOPT.invokeExact(callState, descriptor, level, name, option, optionLength);
      return result < 0 ? -errno() : option.get(JAVA_INT, 0);
    } catch (Throwable e) {
      throw new IllegalStateException("getsockopt could not be called", e);
    }
  }

  /// Sends native memory to the connected peer, as datagrams of `segmentBytes` and a shorter last
  /// one. The kernel takes all of the bytes or none.
  int sendSegments(long address, int length, int segmentBytes) {
    if (!channel.isOpen()) {
      return -EBADF;
    }
    iovec.set(JAVA_LONG, 0, address);
    iovec.set(JAVA_LONG, 8, length);
    cmsghdr.set(JAVA_SHORT, 16, (short) segmentBytes);
    try {
      long sent = (long) LibC.SENDMSG.invokeExact(callState, descriptor, msghdr, 0);
      return sent < 0 ? -errno() : (int) sent;
    } catch (Throwable e) {
      throw new IllegalStateException("sendmsg could not be called", e);
    }
  }

  private int setOption(int name, int value) {
    option.set(JAVA_INT, 0, value);
    try {
      int result =
          (int)
              LibC.SETSOCKOPT.invokeExact(
                  callState, descriptor, SOL_UDP, name, option, Integer.BYTES);
      return result < 0 ? -errno() : 0;
    } catch (Throwable e) {
      throw new IllegalStateException("setsockopt could not be called", e);
    }
  }

  private int errno() {
    return callState.get(JAVA_INT, LibC.ERRNO_OFFSET);
  }

  /// Linked on first use, so that other platforms never look for the functions.
  private static final class LibC {
    static final long ERRNO_OFFSET =
        Linker.Option.captureStateLayout()
            .byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    static final MethodHandle SETSOCKOPT =
        link(
            "setsockopt",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    static final MethodHandle GETSOCKOPT =
        link(
            "getsockopt",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
    static final MethodHandle SENDMSG =
        link("sendmsg", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));

    @SuppressWarnings("restricted") // `of` has checked that native access is granted.
    private static MethodHandle link(String name, FunctionDescriptor type) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name), type, Linker.Option.captureCallState("errno"));
    }
  }
}
