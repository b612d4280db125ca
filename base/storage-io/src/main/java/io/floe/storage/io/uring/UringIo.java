package io.floe.storage.io.uring;

import io.floe.storage.io.DirectAlignment;
import io.floe.storage.io.Errno;
import io.floe.storage.io.FileNames;
import io.floe.storage.io.OwnerThread;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.TransferRules;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// io_uring: operations are queued in shared memory and one system call in [#reap] submits all of
/// them and waits.
///
/// Nothing reaches the kernel before [#reap]. Both queues have room for everything in flight, so a
/// submission never blocks and no completion overflows.
///
/// The kernel gives every sync of a ring to a worker thread, which costs two wake-ups. A sync that
/// is the only operation therefore runs as a plain system call in the [#reap] that waits for it.
///
/// Files, buffers and the ring's descriptor are not registered with the kernel: the gain was below
/// the noise of measuring, and registering would let only the owner open files and tie the store's
/// memory to the ring. Numbers are in `docs/adr/0001-storage-io.md`.
///
/// Thread-safety, Errors, Ownership: as [StorageIo] says. Memory in flight is kept reachable, so
/// that an automatic arena does not free it.
public final class UringIo implements StorageIo {
  /// The name that logs and `READY` show.
  public static final String NAME = "io_uring";

  /// The kernel's limit is 32768 entries; far below it a disk gains nothing from more.
  private static final int DEPTH_MAX = 8192;

  private static final long BUSY_PAUSE_NANOS = 100_000;

  private static final int NO_SLOT = -1;
  private static final int PROBE_ATTEMPTS = 20;
  private static final long PROBE_WAIT_NANOS = 100_000_000;

  private final int depth;
  private final OwnerThread owner = new OwnerThread();
  private final Set<UringFile> files = ConcurrentHashMap.newKeySet();
  private final DirectAlignment directAlignment = new DirectAlignment();
  private final Ring ring;
  private final WakeSignal wake;

  // One slot for each operation in flight; its number is the user data of the entry.
  private final long[] operations;
  private final @Nullable UringFile[] operationFiles;
  private final @Nullable MemorySegment[] operationMemory;
  private final int[] freeSlots;
  private int freeCount;

  /// The slot of a sync that is the only operation and is not in the ring yet.
  private int loneSync = NO_SLOT;

  private final MemorySegment callState = LibC.callState();

  private boolean isEnabled;
  private boolean isWakeArmed;
  private boolean isWoken;
  private volatile boolean isClosed;

  private UringIo(int depth, Ring ring, WakeSignal wake) {
    this.depth = depth;
    this.ring = ring;
    this.wake = wake;
    operations = new long[depth];
    operationFiles = new UringFile[depth];
    operationMemory = new MemorySegment[depth];
    freeSlots = new int[depth];
    for (int slot = 0; slot < depth; slot++) {
      freeSlots[slot] = depth - 1 - slot;
    }
    freeCount = depth;
  }

  /// An open instance.
  ///
  /// @param depth the largest number of operations in flight
  /// @throws UringUnavailableException if there is no io_uring here
  public static UringIo create(int depth) throws UringUnavailableException {
    LibUring library = LibUring.load();
    return createProbed(depth, () -> Ring.open(library, ringEntries(depth)));
  }

  /// Runs one operation on a trial ring first. The real ring is enabled and entered only by its
  /// owner thread, too late to fall back, and a seccomp profile may forbid just those calls.
  static UringIo createProbed(int depth, RingSource source) throws UringUnavailableException {
    try (Ring trial = source.open()) {
      trial.enable();
      trial.push(Abi.IORING_OP_NOP, -1, 0, 0, 0, 0, 0);
      for (int attempt = 0; !trial.next(); attempt++) {
        if (attempt == PROBE_ATTEMPTS) {
          throw new UringUnavailableException("a trial operation on io_uring did not complete");
        }
        trial.enter(PROBE_WAIT_NANOS);
      }
    } catch (IllegalStateException e) {
      throw new UringUnavailableException(String.valueOf(e.getMessage()), e);
    }
    return create(depth, source);
  }

  /// How to get a ring, so that tests can use a special one.
  @FunctionalInterface
  interface RingSource {
    Ring open() throws UringUnavailableException;
  }

  static UringIo create(int depth, RingSource source) throws UringUnavailableException {
    if (depth < 1 || depth > DEPTH_MAX) {
      throw new IllegalArgumentException("depth is " + depth + ", must be 1 to " + DEPTH_MAX);
    }
    WakeSignal wake = WakeSignal.open();
    try {
      return new UringIo(depth, source.open(), wake);
    } catch (UringUnavailableException | RuntimeException e) {
      wake.close();
      throw e;
    }
  }

  /// One more than the operations, for the poll of the wake signal; the kernel rounds up.
  static int ringEntries(int depth) {
    return depth + 1;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public int depth() {
    return depth;
  }

  @Override
  public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
    refuseClosed();
    int flags = flags(mode);
    UringFile file = direct ? openDirect(path, flags) : null;
    if (file == null) {
      int descriptor = LibC.open(path, flags);
      if (descriptor < 0) {
        throw failure(path, descriptor);
      }
      file = new UringFile(this, path, descriptor);
    }
    files.add(file);
    return file;
  }

  /// Null where the filesystem has no direct transfers.
  private @Nullable UringFile openDirect(Path path, int flags) throws IOException {
    int descriptor = LibC.open(path, flags | Abi.O_DIRECT);
    if (descriptor == -Errno.EINVAL) {
      return null;
    }
    if (descriptor < 0) {
      throw failure(path, descriptor);
    }
    OptionalInt alignment;
    try {
      alignment = directAlignment.of(path);
    } catch (IOException | RuntimeException e) {
      LibC.close(descriptor);
      throw e;
    }
    if (alignment.isEmpty()) {
      LibC.close(descriptor);
      return null;
    }
    return new UringFile(this, path, descriptor, alignment.getAsInt());
  }

  private static int flags(Mode mode) {
    int access =
        switch (mode) {
          case READ -> Abi.O_RDONLY;
          case WRITE -> Abi.O_RDWR;
          case CREATE -> Abi.O_RDWR | Abi.O_CREAT;
        };
    return access | Abi.O_CLOEXEC;
  }

  private static FileSystemException failure(Path path, int outcome) {
    String name = path.toString();
    return switch (-outcome) {
      case Errno.ENOENT -> new NoSuchFileException(name);
      case Errno.EACCES -> new AccessDeniedException(name);
      default -> new FileSystemException(name, null, Errno.describe(outcome));
    };
  }

  @Override
  public void close(StorageFile file) {
    UringFile own = own(file);
    if (own.beginClose()) {
      files.remove(own);
      LibC.close(own.descriptor);
    }
  }

  @Override
  public boolean allocate(StorageFile file, long from, long to) throws IOException {
    int outcome = LibC.fallocate(own(file).descriptor, from, to - from);
    if (outcome == -Errno.EOPNOTSUPP) {
      return false;
    }
    if (outcome < 0) {
      throw failure(file.path(), outcome);
    }
    return true;
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    UringFile own = own(file);
    TransferRules.check(own, position, source);
    submit(own, Abi.IORING_OP_WRITE, position, source, operation);
  }

  @Override
  public void read(StorageFile file, long position, MemorySegment target, long operation) {
    UringFile own = own(file);
    TransferRules.checkTarget(own, position, target);
    submit(own, Abi.IORING_OP_READ, position, target, operation);
  }

  @Override
  public void sync(StorageFile file, long operation) {
    loneSync = take(own(file), MemorySegment.NULL, operation);
    if (freeCount < depth - 1) {
      pushLoneSync();
    }
  }

  private void pushLoneSync() {
    if (loneSync != NO_SLOT) {
      int descriptor = Objects.requireNonNull(operationFiles[loneSync]).descriptor;
      ring.push(Abi.IORING_OP_FSYNC, descriptor, 0, 0, 0, Abi.IORING_FSYNC_DATASYNC, loneSync);
      loneSync = NO_SLOT;
    }
  }

  private void submit(
      UringFile file, int opcode, long position, MemorySegment memory, long operation) {
    int slot = take(file, memory, operation);
    ring.push(
        opcode, file.descriptor, position, memory.address(), (int) memory.byteSize(), 0, slot);
  }

  /// Gives an operation its slot.
  private int take(UringFile file, MemorySegment memory, long operation) {
    begin();
    pushLoneSync();
    if (freeCount == 0) {
      throw new IllegalStateException("depth " + depth + " is exhausted: reap first");
    }
    file.begin();
    int slot = freeSlots[--freeCount];
    operations[slot] = operation;
    operationFiles[slot] = file;
    operationMemory[slot] = memory;
    return slot;
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    begin();
    if (loneSync != NO_SLOT && waitNanos > 0) {
      int slot = loneSync;
      loneSync = NO_SLOT;
      int descriptor = Objects.requireNonNull(operationFiles[slot]).descriptor;
      complete(slot, LibC.fdatasync(descriptor, callState), completion);
      return 1;
    }
    pushLoneSync();
    if (waitNanos <= 0) {
      while (ring.enter(0) == -Errno.EINTR) {
        Thread.onSpinWait();
      }
      return handOver(completion);
    }
    int handedOver = await(completion, waitNanos);
    if (isWoken) {
      isWoken = false;
      wake.lower();
    }
    return handedOver;
  }

  private int await(Completion completion, long waitNanos) {
    long startNanos = System.nanoTime();
    while (true) {
      armWake();
      long remainingNanos = waitNanos - (System.nanoTime() - startNanos);
      boolean mayWait = !isWoken && !ring.hasNext() && remainingNanos > 0;
      int outcome = ring.enter(mayWait ? remainingNanos : 0);
      int handedOver = handOver(completion);
      if (handedOver > 0 || isWoken || remainingNanos <= 0) {
        return handedOver;
      }
      if (outcome == -Errno.EAGAIN || outcome == -Errno.EBUSY) {
        // The kernel has no memory for the operation just now.
        LockSupport.parkNanos(this, BUSY_PAUSE_NANOS);
      }
    }
  }

  private void armWake() {
    if (!isWakeArmed && !isWoken) {
      isWakeArmed = true;
      ring.push(Abi.IORING_OP_POLL_ADD, wake.descriptor(), 0, 0, 0, Abi.POLLIN, depth);
    }
  }

  private int handOver(Completion completion) {
    int handedOver = 0;
    // Bounded, so that a completion that submits again cannot keep the caller here for ever.
    while (handedOver < depth && ring.next()) {
      int slot = (int) ring.userData();
      int result = ring.result();
      if (slot == depth) {
        isWakeArmed = false;
        isWoken = true;
        continue;
      }
      handedOver++;
      complete(slot, result, completion);
    }
    return handedOver;
  }

  private void complete(int slot, int result, Completion completion) {
    UringFile file = operationFiles[slot];
    operationFiles[slot] = null;
    operationMemory[slot] = null;
    freeSlots[freeCount++] = slot;
    if (file != null) {
      file.end();
    }
    completion.onComplete(operations[slot], result);
  }

  @Override
  public void wake() {
    wake.raise();
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    FileNames.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    FileNames.delete(path);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    FileNames.syncDirectory(directory);
  }

  /// Waits for what is in flight if the owner calls, and refuses if another thread does: it could
  /// not, and the disk must not be left writing from or into memory that is about to be freed.
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    List<UringFile> busy = files.stream().filter(file -> !file.isIdle()).toList();
    if (!busy.isEmpty() && !owner.isCaller()) {
      throw new IllegalStateException("operations are in flight on " + busy);
    }
    while (freeCount < depth) {
      reap((operation, result) -> {}, Long.MAX_VALUE);
    }
    isClosed = true;
    ring.close();
    wake.close();
    for (UringFile file : files) {
      if (file.beginClose()) {
        LibC.close(file.descriptor);
      }
    }
    files.clear();
  }

  private void begin() {
    owner.claim();
    refuseClosed();
    if (!isEnabled) {
      ring.enable();
      isEnabled = true;
    }
  }

  private UringFile own(StorageFile file) {
    if (file instanceof UringFile own && own.belongsTo(this)) {
      return own;
    }
    throw new IllegalArgumentException(file.path() + " was not opened by this StorageIo");
  }

  private void refuseClosed() {
    if (isClosed) {
      throw new IllegalStateException("this StorageIo is closed");
    }
  }
}
