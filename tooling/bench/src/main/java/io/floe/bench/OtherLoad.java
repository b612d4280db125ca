package io.floe.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// CPU time that the machine gave to somebody else while a round ran: other processes, and what the
/// hypervisor stole. A round with much of it says more about the neighbours than about a contender.
/// The kernel's threads are not somebody else: they run the contenders' write-back and loop
/// devices.
///
/// Thread-safety: none.
public final class OtherLoad {
  private static final Path STAT = Path.of("/proc/stat");
  private static final long KTHREADD = 2;
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  // Fields of a process's stat line after its name, from 0: user, system, and the same of its
  // children that have ended.
  private static final int OWN_FIRST = 11;
  private static final int OWN_LAST = 12;
  private static final int WITH_CHILDREN_LAST = 14;

  private final long allTicks;
  private final long busyTicks;
  private final long ownTicks;

  private OtherLoad(long allTicks, long busyTicks, long ownTicks) {
    this.allTicks = allTicks;
    this.busyTicks = busyTicks;
    this.ownTicks = ownTicks;
  }

  /// The interval for a load of that rate, shortened by a thousandth. The kernel samples the
  /// processors at its ticks, so it would count a load in step with them either always or never.
  public static long intervalNanos(int perSecond) {
    return 999_000_000 / perSecond;
  }

  /// Counts from here on.
  public static OtherLoad begin() throws IOException {
    if (!Files.isReadable(STAT)) {
      return new OtherLoad(0, 0, 0);
    }
    String[] fields = Files.readAllLines(STAT).getFirst().split(" +", -1);
    long all = 0;
    // user nice system idle iowait irq softirq steal; guest is part of user.
    for (int i = 1; i <= 8; i++) {
      all += Long.parseLong(fields[i]);
    }
    long idle = Long.parseLong(fields[4]) + Long.parseLong(fields[5]);
    return new OtherLoad(all, all - idle, ownTicks());
  }

  /// Of one core, in percent.
  public double percentSinceBegin() throws IOException {
    OtherLoad now = begin();
    long all = now.allTicks - allTicks;
    long others = (now.busyTicks - busyTicks) - (now.ownTicks - ownTicks);
    return all <= 0 ? Double.NaN : Math.max(0, 100.0 * PROCESSORS * others / all);
  }

  /// Of all cores, in percent. Waiting for a disk counts as idle.
  public double idlePercentSinceBegin() throws IOException {
    OtherLoad now = begin();
    long all = now.allTicks - allTicks;
    return all <= 0
        ? Double.NaN
        : 100 - 100.0 * (double) (now.busyTicks - busyTicks) / (double) all;
  }

  /// This process, its children, those of them that have ended, and the kernel's threads.
  private static long ownTicks() {
    long ticks = ticks(ProcessHandle.current().pid(), WITH_CHILDREN_LAST);
    try (Stream<ProcessHandle> children = ProcessHandle.current().descendants()) {
      for (ProcessHandle child : children.toList()) {
        ticks += ticks(child.pid(), OWN_LAST);
      }
    }
    for (ProcessHandle thread : kernelThreads()) {
      ticks += ticks(thread.pid(), OWN_LAST);
    }
    return ticks;
  }

  /// None in a container, which does not see them.
  private static List<ProcessHandle> kernelThreads() {
    return stat(KTHREADD).startsWith(KTHREADD + " (kthreadd)")
        ? ProcessHandle.of(KTHREADD).stream().flatMap(ProcessHandle::children).toList()
        : List.of();
  }

  private static String stat(long pid) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
    } catch (IOException ended) {
      return "";
    }
  }

  private static long ticks(long pid, int lastField) {
    String line = stat(pid);
    if (line.isEmpty()) {
      return 0;
    }
    String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
    long ticks = 0;
    for (int i = OWN_FIRST; i <= lastField; i++) {
      ticks += Long.parseLong(fields[i]);
    }
    return ticks;
  }
}
