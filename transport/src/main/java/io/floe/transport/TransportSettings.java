package io.floe.transport;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a transport works. [#of] has the defaults; `docs/internals/transport.md` says why they are
/// so.
///
/// @param node this node
/// @param clusterId 1 to 64 characters; nodes of another cluster are refused
/// @param incarnation this process
/// @param bind where to listen; port 0: any free one, see [Transport#address()]
/// @param directory where the driver's directory is made; null: `/dev/shm` if there is room for
///   `peersExpected`, else Java's directory for temporary files, with a warning
/// @param authentication the same on all nodes
/// @param mtuBytes longest UDP payload to a peer that is not on a loopback address; 1408 passes
///   every Ethernet
/// @param loopbackMtuBytes the same to a peer on a loopback address; both are lowered to an eighth
///   of the lane's term, and to what the route carries
/// @param termBytes greatest length of a log buffer of DATA and BULK: a power of two, 64 KiB to 1
///   GiB. Each takes three of them at each end. A message above an eighth of it is copied once and
///   sent in pieces
/// @param acksTermBytes the same for ACKS
/// @param receiveWindowBytes how far a sender may run ahead of this receiver on one lane
/// @param messageBytesMax longest message to receive; also the bound for sending, together with
///   what the peer takes
/// @param heldBytesMax per peer and stream: received and not released bytes beyond which that lane
///   is not read; a message is always taken when none is held, however long
/// @param peersExpected for how many peers there must be room at the start
/// @param peerTimeout how long a silent peer keeps its session
/// @param pauseMax how long this process may stand still before its driver is started anew; shorter
///   pauses cost at most the sessions
/// @param idlePauseMax longest sleep of the transport's two threads when nothing goes on, in whole
///   milliseconds; a message wakes them, only their own timers wait
/// @param usesOffload whether the kernel may cut and join datagrams
public record TransportSettings(
    NodeId node,
    String clusterId,
    ProcessIncarnation incarnation,
    DataAddress bind,
    @Nullable Path directory,
    Authentication authentication,
    int mtuBytes,
    int loopbackMtuBytes,
    int termBytes,
    int acksTermBytes,
    int receiveWindowBytes,
    int messageBytesMax,
    long heldBytesMax,
    int peersExpected,
    Duration peerTimeout,
    Duration pauseMax,
    Duration idlePauseMax,
    boolean usesOffload) {

  /// Limits of `mtuBytes` and `loopbackMtuBytes`, which are multiples of [#MTU_ALIGNMENT].
  public static final int MTU_BYTES_MIN = 576;

  public static final int MTU_BYTES_MAX = 65_504;
  public static final int MTU_ALIGNMENT = 32;

  /// Limits of `termBytes` and `acksTermBytes`, which are powers of two.
  public static final int TERM_BYTES_MIN = 64 << 10;

  public static final int TERM_BYTES_MAX = 1 << 30;

  /// Limits of `receiveWindowBytes`. A receiver advances its window only after a quarter of it has
  /// been consumed, so a sender whose MTU exceeds the other three quarters stalls for ever. The
  /// smallest window is safe with the largest MTU, so nodes may differ in both.
  public static final int RECEIVE_WINDOW_BYTES_MIN = 128 << 10;

  public static final int RECEIVE_WINDOW_BYTES_MAX = 16 << 20;

  /// Fills a link of 10 Gbit/s at a round trip of 1.2 ms, which is usual between zones.
  static final int RECEIVE_WINDOW_BYTES_DEFAULT = 2 << 20;

  private static final int CLUSTER_ID_CHARACTERS_MAX = 64;

  public TransportSettings {
    List<String> problems = new ArrayList<>();
    if (clusterId.isEmpty() || clusterId.length() > CLUSTER_ID_CHARACTERS_MAX) {
      problems.add("clusterId has " + clusterId.length() + " characters, 1 to 64 are allowed");
    } else if (clusterId.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      problems.add("clusterId has characters outside printable ASCII");
    }
    range(problems, "mtuBytes", mtuBytes, MTU_BYTES_MIN, MTU_BYTES_MAX);
    range(problems, "loopbackMtuBytes", loopbackMtuBytes, MTU_BYTES_MIN, MTU_BYTES_MAX);
    if (mtuBytes % MTU_ALIGNMENT != 0 || loopbackMtuBytes % MTU_ALIGNMENT != 0) {
      problems.add("mtuBytes and loopbackMtuBytes must be multiples of 32");
    }
    term(problems, "termBytes", termBytes);
    term(problems, "acksTermBytes", acksTermBytes);
    range(
        problems,
        "receiveWindowBytes",
        receiveWindowBytes,
        RECEIVE_WINDOW_BYTES_MIN,
        RECEIVE_WINDOW_BYTES_MAX);
    range(problems, "messageBytesMax", messageBytesMax, 1 << 10, 1 << 30);
    if (heldBytesMax < 1) {
      problems.add("heldBytesMax is " + heldBytesMax + ", at least 1 is needed");
    }
    range(problems, "peersExpected", peersExpected, 0, 1_000);
    duration(problems, "peerTimeout", peerTimeout, Duration.ofMillis(200), Duration.ofMinutes(1));
    duration(problems, "pauseMax", pauseMax, Duration.ofSeconds(1), Duration.ofHours(1));
    duration(problems, "idlePauseMax", idlePauseMax, Duration.ofMillis(1), Duration.ofMillis(100));
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
  }

  /// The defaults.
  public static TransportSettings of(
      NodeId node, String clusterId, ProcessIncarnation incarnation, DataAddress bind) {
    return new Builder(node, clusterId, incarnation, bind).build();
  }

  /// The defaults, to be changed.
  public static Builder builder(
      NodeId node, String clusterId, ProcessIncarnation incarnation, DataAddress bind) {
    return new Builder(node, clusterId, incarnation, bind);
  }

  /// Settings in the making. Methods are named as the settings.
  public static final class Builder {
    private final NodeId node;
    private final String clusterId;
    private final ProcessIncarnation incarnation;
    private final DataAddress bind;
    private @Nullable Path directory;
    private Authentication authentication = Authentication.none();
    private int mtuBytes = 1_408;
    private int loopbackMtuBytes = 16_384;
    private int termBytes = 4 << 20;
    private int acksTermBytes = 1 << 20;
    private int receiveWindowBytes = RECEIVE_WINDOW_BYTES_DEFAULT;
    private int messageBytesMax = 17 << 20;
    private long heldBytesMax = 16L << 20;
    private int peersExpected = 2;
    private Duration peerTimeout = Duration.ofSeconds(2);
    private Duration pauseMax = Duration.ofMinutes(5);
    private Duration idlePauseMax = Duration.ofMillis(10);
    private boolean usesOffload = true;

    private Builder(
        NodeId node, String clusterId, ProcessIncarnation incarnation, DataAddress bind) {
      this.node = node;
      this.clusterId = clusterId;
      this.incarnation = incarnation;
      this.bind = bind;
    }

    public Builder directory(@Nullable Path directory) {
      this.directory = directory;
      return this;
    }

    public Builder authentication(Authentication authentication) {
      this.authentication = authentication;
      return this;
    }

    public Builder mtuBytes(int mtuBytes) {
      this.mtuBytes = mtuBytes;
      return this;
    }

    public Builder loopbackMtuBytes(int loopbackMtuBytes) {
      this.loopbackMtuBytes = loopbackMtuBytes;
      return this;
    }

    public Builder termBytes(int termBytes) {
      this.termBytes = termBytes;
      return this;
    }

    public Builder acksTermBytes(int acksTermBytes) {
      this.acksTermBytes = acksTermBytes;
      return this;
    }

    public Builder receiveWindowBytes(int receiveWindowBytes) {
      this.receiveWindowBytes = receiveWindowBytes;
      return this;
    }

    public Builder messageBytesMax(int messageBytesMax) {
      this.messageBytesMax = messageBytesMax;
      return this;
    }

    public Builder heldBytesMax(long heldBytesMax) {
      this.heldBytesMax = heldBytesMax;
      return this;
    }

    public Builder peersExpected(int peersExpected) {
      this.peersExpected = peersExpected;
      return this;
    }

    public Builder peerTimeout(Duration peerTimeout) {
      this.peerTimeout = peerTimeout;
      return this;
    }

    public Builder pauseMax(Duration pauseMax) {
      this.pauseMax = pauseMax;
      return this;
    }

    public Builder idlePauseMax(Duration idlePauseMax) {
      this.idlePauseMax = idlePauseMax;
      return this;
    }

    public Builder usesOffload(boolean usesOffload) {
      this.usesOffload = usesOffload;
      return this;
    }

    /// The settings.
    ///
    /// @throws IllegalArgumentException that names every value that is out of range
    public TransportSettings build() {
      return new TransportSettings(
          node,
          clusterId,
          incarnation,
          bind,
          directory,
          authentication,
          mtuBytes,
          loopbackMtuBytes,
          termBytes,
          acksTermBytes,
          receiveWindowBytes,
          messageBytesMax,
          heldBytesMax,
          peersExpected,
          peerTimeout,
          pauseMax,
          idlePauseMax,
          usesOffload);
    }
  }

  private static void range(List<String> problems, String name, int value, int min, int max) {
    if (value < min || value > max) {
      problems.add(name + " is " + value + ", " + min + " to " + max + " are allowed");
    }
  }

  private static void term(List<String> problems, String name, int value) {
    range(problems, name, value, TERM_BYTES_MIN, TERM_BYTES_MAX);
    if (Integer.bitCount(value) != 1) {
      problems.add(name + " is " + value + ", not a power of two");
    }
  }

  private static void duration(
      List<String> problems, String name, Duration value, Duration min, Duration max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      problems.add(name + " is " + value + ", " + min + " to " + max + " are allowed");
    }
  }
}
