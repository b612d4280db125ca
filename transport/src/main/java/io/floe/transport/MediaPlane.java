package io.floe.transport;

import io.aeron.Aeron;
import io.aeron.AvailableImageHandler;
import io.aeron.ErrorCode;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.UnavailableImageHandler;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SenderPos;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.exceptions.RegistrationException;
import io.aeron.exceptions.StorageSpaceException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.status.CountersReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// One life of the embedded media driver and its client. The client runs in the thread that calls
/// [#work()]; the driver has one thread. When either is broken ([#isBroken()]) another plane is
/// launched.
///
/// Thread-safety: none; the transport's thread.
final class MediaPlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MediaPlane.class);

  private static final int SOCKET_BUFFER_BYTES_MIN = 2 << 20;

  /// All peers and lanes share the listening socket, so its buffer should hold several windows.
  private static final int WINDOWS_PER_SOCKET_BUFFER = 4;

  private static final int COUNTERS_BYTES = 1 << 20;

  /// How long what is unread of a closed publication is kept for its receiver.
  private static final Duration LINGER = Duration.ofSeconds(1);

  private static final long SENT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Never the wall clock: a jump of it would look like a driver that stood still.
  private static final EpochClock STEADY_CLOCK = steadyClock();

  private final MediaDriver driver;
  private final Aeron aeron;
  private final AgentInvoker client;
  private final AtomicReference<@Nullable Thread> driverThread;
  private final WakeableIdle driverIdle;
  private final UdpEndpoints endpoints;

  private MediaPlane(
      MediaDriver driver,
      Aeron aeron,
      AtomicReference<@Nullable Thread> driverThread,
      WakeableIdle driverIdle,
      UdpEndpoints endpoints) {
    this.endpoints = endpoints;
    this.driver = driver;
    this.aeron = aeron;
    this.client = aeron.conductorAgentInvoker();
    this.driverThread = driverThread;
    this.driverIdle = driverIdle;
  }

  /// Starts a driver and listens on all lanes.
  ///
  /// @param bind a port of 0 is not allowed here
  /// @param onDriverWork runs on the driver's thread after each round that did something
  /// @param onData runs on the driver's thread when an image has received data
  /// @param onUnmap runs on the transport's thread when the client is about to unmap its buffers
  /// @throws RegistrationException when the address cannot be bound
  static MediaPlane launch(
      TransportSettings settings,
      Path directory,
      DataAddress bind,
      ImageHandler onImage,
      UnavailableImageHandler onImageGone,
      Runnable onDriverWork,
      Runnable onData,
      UdpCounters counters,
      Runnable onUnmap,
      Consumer<Throwable> onError) {
    AtomicReference<@Nullable Thread> driverThread = new AtomicReference<>();
    WakeableIdle driverIdle = new WakeableIdle(settings, onDriverWork);
    UdpEndpoints endpoints = new UdpEndpoints(settings, driverIdle, counters, onData);
    MediaDriver driver = null;
    Aeron aeron = null;
    boolean isLaunched = false;
    try {
      driver =
          MediaDriver.launch(
              endpoints.install(driverContext(settings, directory, driverThread, onError)));
      aeron = Aeron.connect(clientContext(settings, directory, onError));
      aeron.conductorAgentInvoker().start();
      aeron.addCloseHandler(onUnmap);
      for (int i = 0; i < Lane.COUNT; i++) {
        int lane = i;
        AvailableImageHandler available = image -> onImage.onImage(lane, image);
        aeron.addSubscription(
            "aeron:udp?endpoint=" + bind, Lane.streamId(lane), available, onImageGone);
      }
      isLaunched = true;
      return new MediaPlane(driver, aeron, driverThread, driverIdle, endpoints);
    } finally {
      if (!isLaunched) {
        CloseHelper.quietCloseAll(aeron, driver, driverIdle);
      }
    }
  }

  /// Takes what peers send.
  interface ImageHandler {
    void onImage(int lane, Image image);
  }

  private static MediaDriver.Context driverContext(
      TransportSettings settings,
      Path directory,
      AtomicReference<@Nullable Thread> driverThread,
      Consumer<Throwable> onError) {
    int socketBufferBytes =
        socketBufferBytes(
            Math.max(
                SOCKET_BUFFER_BYTES_MIN,
                WINDOWS_PER_SOCKET_BUFFER * settings.receiveWindowBytes()));
    long timeoutNanos = settings.peerTimeout().toNanos();
    long pauseNanos = settings.pauseMax().toNanos();
    return new MediaDriver.Context()
        .aeronDirectoryName(directory.toString())
        .dirDeleteOnStart(true)
        .dirDeleteOnShutdown(true)
        .warnIfDirectoryExists(false)
        // This thread would also resolve host names, so publications are given IP addresses.
        .threadingMode(ThreadingMode.SHARED)
        .sharedThreadFactory(
            task -> {
              Thread thread = new Thread(task);
              thread.setDaemon(true);
              driverThread.set(thread);
              return thread;
            })
        // Pages of a sparse file are taken when they are first touched; when there is none left,
        // the thread that touches dies of SIGBUS instead of hearing "no space".
        .termBufferSparseFile(false)
        .performStorageChecks(true)
        // DriverSpace knows what is needed; Aeron would warn of any directory below 160 MiB.
        .lowStorageWarningThreshold(0)
        .publicationTermBufferLength(settings.termBytes())
        .mtuLength(settings.mtuBytes())
        .initialWindowLength(windowBytes(settings, socketBufferBytes))
        .socketRcvbufLength(socketBufferBytes)
        .socketSndbufLength(socketBufferBytes)
        .counterValuesBufferLength(COUNTERS_BYTES)
        .imageLivenessTimeoutNs(timeoutNanos)
        .publicationConnectionTimeoutNs(timeoutNanos)
        .publicationLingerTimeoutNs(LINGER.toNanos())
        .statusMessageTimeoutNs(Math.min(TimeUnit.MILLISECONDS.toNanos(200), timeoutNanos / 5))
        .timerIntervalNs(Math.clamp(timeoutNanos / 10, 20_000_000L, 200_000_000L))
        // A process that stood still finds its client and publications alive.
        .clientLivenessTimeoutNs(pauseNanos)
        .publicationUnblockTimeoutNs(2 * pauseNanos)
        .driverTimeoutMs(settings.pauseMax().toMillis())
        .epochClock(STEADY_CLOCK)
        .errorHandler(onError::accept);
  }

  static Aeron.Context clientContext(
      TransportSettings settings, Path directory, Consumer<Throwable> onError) {
    return new Aeron.Context()
        .aeronDirectoryName(directory.toString())
        .useConductorAgentInvoker(true)
        // After a pause of the process, the client may run before the driver does.
        .driverTimeoutMs(settings.pauseMax().toMillis())
        .keepAliveIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
        .epochClock(STEADY_CLOCK)
        .nanoClock(SystemNanoClock.INSTANCE)
        .errorHandler(onError::accept)
        .subscriberErrorHandler(onError::accept)
        .clientName("floe");
  }

  /// The driver refuses to start with a window that exceeds the socket buffer.
  private static int windowBytes(TransportSettings settings, int socketBufferBytes) {
    int wanted = settings.receiveWindowBytes();
    if (wanted > socketBufferBytes) {
      // Many distributions have a limit below the default window. That is enough within a zone.
      LOG.atLevel(wanted > TransportSettings.RECEIVE_WINDOW_BYTES_DEFAULT ? Level.WARN : Level.INFO)
          .log(
              "floe.replication.receive-window is lowered from {} to {} bytes, the kernel's limit;"
                  + " raise net.core.rmem_max and net.core.wmem_max to use all of it",
              wanted,
              socketBufferBytes);
    }
    return Math.min(wanted, socketBufferBytes);
  }

  /// What the kernel gives of what is wanted.
  private static int socketBufferBytes(int wanted) {
    try (DatagramChannel probe = DatagramChannel.open()) {
      probe.setOption(StandardSocketOptions.SO_RCVBUF, wanted);
      probe.setOption(StandardSocketOptions.SO_SNDBUF, wanted);
      return Math.min(
          wanted,
          Math.min(
              probe.getOption(StandardSocketOptions.SO_RCVBUF),
              probe.getOption(StandardSocketOptions.SO_SNDBUF)));
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("Could not read the kernel's socket buffer sizes");
      return 128 << 10;
    }
  }

  private static EpochClock steadyClock() {
    long startMillis = System.currentTimeMillis();
    long startNanos = System.nanoTime();
    return () -> startMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }

  /// Runs the client: images come and go, publications get ready.
  int work() {
    return client.invoke();
  }

  /// Makes the driver look at what it was given. Any thread.
  void wakeDriver() {
    driverIdle.wake();
  }

  /// Waits until the driver has sent everything that was offered to a publication, or until the
  /// deadline. A driver that is closed drops what it has not sent.
  void awaitSent(ExclusivePublication publication, long deadlineNanos) {
    if (isBroken()) {
      return;
    }
    CountersReader counters = aeron.countersReader();
    int sent =
        counters.findByTypeIdAndRegistrationId(
            SenderPos.SENDER_POSITION_TYPE_ID, publication.registrationId());
    while (sent != CountersReader.NULL_COUNTER_ID
        && counters.getCounterValue(sent) < publication.position()
        && publication.isConnected()
        && !isBroken()
        && System.nanoTime() - deadlineNanos < 0) {
      wakeDriver();
      LockSupport.parkNanos(SENT_PAUSE_NANOS);
    }
  }

  boolean isBroken() {
    Thread thread = driverThread.get();
    return aeron.isClosed() || client.isClosed() || thread == null || !thread.isAlive();
  }

  /// Begins to make a publication.
  ///
  /// @return its registration, for [#publication]
  long addPublication(InetSocketAddress to, int lane, int termBytes) {
    // To Aeron the MTU is the size of a block. Its rule: no longer than the longest message.
    int mtu = Math.min(TransportSettings.MTU_BYTES_MAX, termBytes / 8);
    return aeron.asyncAddExclusivePublication(
        "aeron:udp?endpoint="
            + new DataAddress(to.getAddress().getHostAddress(), to.getPort())
            + "|term-length="
            + termBytes
            + "|mtu="
            + mtu,
        Lane.streamId(lane));
  }

  /// Any thread.
  UdpEndpoints endpoints() {
    return endpoints;
  }

  /// The receive window in force. Any thread.
  int windowBytes() {
    return driver.context().initialWindowLength();
  }

  /// The publication of a registration, or null while it is not ready.
  ///
  /// @throws RegistrationException when the driver refused it: no space, no route
  @Nullable ExclusivePublication publication(long registration) {
    return aeron.getExclusivePublication(registration);
  }

  void removePublication(long registration) {
    if (!aeron.isClosed()) {
      aeron.asyncRemovePublication(registration);
    }
  }

  long counter(SystemCounterDescriptor counter) {
    return aeron.isClosed() ? 0 : driver.context().systemCounters().get(counter).get();
  }

  /// The text of an error of Aeron for the log. That of a full directory has advice, and leaves out
  /// the byte counts, which differ between repetitions.
  static String describe(Throwable error) {
    boolean isFull =
        error instanceof StorageSpaceException
            || (error instanceof RegistrationException refused
                && refused.errorCode() == ErrorCode.STORAGE_SPACE);
    return isFull ? "no room for a log buffer: " + DriverSpace.ADVICE : error.toString();
  }

  @Override
  public void close() {
    // The selector last: its channels are closed, and their ports free, once it lets them go.
    CloseHelper.quietCloseAll(aeron, driver, driverIdle);
  }
}
