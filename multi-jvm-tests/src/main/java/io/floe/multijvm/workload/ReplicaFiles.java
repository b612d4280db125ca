package io.floe.multijvm.workload;

import io.floe.model.SegmentId;
import io.floe.multijvm.check.Finding;
import io.floe.storage.inspect.SegmentInspection;
import io.floe.storage.inspect.SegmentInspection.EndSource;
import io.floe.storage.inspect.SegmentInspection.Identity;
import io.floe.storage.inspect.SegmentInspection.Report;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/// Compares the copies of each segment, byte for byte, in the stores of nodes that do not run.
///
/// Two copies have the same bytes as far as both of them go; two sealed ones go equally far. Each
/// copy is sound by itself.
final class ReplicaFiles {
  private static final int PART_BYTES = 1 << 20;

  private ReplicaFiles() {}

  static List<Finding> findings(List<Path> dataDirs) throws IOException {
    TreeMap<Long, List<Report>> copies = new TreeMap<>();
    List<Finding> findings = new ArrayList<>();
    SegmentInspection inspection = new SegmentInspection();
    int files = 0;
    for (Path dataDir : dataDirs) {
      for (Path file : SegmentInspection.find(dataDir.resolve("store"))) {
        Report report = inspection.inspect(file, (batch, bytes) -> {});
        Identity identity = report.identity();
        if (!report.isSound()) {
          findings.add(
              new Finding("damaged", file.toString(), report.damages() + " " + report.problems()));
        }
        if (identity != null) {
          files++;
          copies.computeIfAbsent(identity.segment().value(), any -> new ArrayList<>()).add(report);
        }
      }
    }
    copies.forEach((segment, reports) -> compare(new SegmentId(segment), reports, findings));
    if (files == 0) {
      findings.add(new Finding("no replicas", "all", "no segment file in " + dataDirs));
    }
    return findings;
  }

  private static void compare(SegmentId segment, List<Report> copies, List<Finding> findings) {
    Report first = copies.getFirst();
    for (Report other : copies.subList(1, copies.size())) {
      String both = first.file() + " and " + other.file();
      if (first.endSource() == EndSource.FOOTER
          && other.endSource() == EndSource.FOOTER
          && (first.endOffset() != other.endOffset() || first.sizeBytes() != other.sizeBytes())) {
        findings.add(
            new Finding(
                "sealed differently",
                segment.toString(),
                both + " end at " + first.endOffset() + " and " + other.endOffset()));
      }
      if (first.baseOffset() != other.baseOffset()) {
        findings.add(new Finding("bases differ", segment.toString(), both));
      }
      long shared = Math.min(first.sizeBytes(), other.sizeBytes());
      try {
        long mismatch = mismatch(first.file(), other.file(), shared);
        if (mismatch >= 0) {
          findings.add(
              new Finding("replicas differ", segment.toString(), both + " at byte " + mismatch));
        }
      } catch (IOException e) {
        findings.add(new Finding("unreadable replica", segment.toString(), both + ": " + e));
      }
    }
  }

  /// The files are read and not mapped: a mapping lasts until a garbage collection, the kernel
  /// allows a process about 65,000, and each failover of a thousand partitions adds thousands of
  /// files.
  static long mismatch(Path one, Path other, long bytes) throws IOException {
    if (bytes == 0) {
      return -1;
    }
    try (InputStream left = Files.newInputStream(one);
        InputStream right = Files.newInputStream(other)) {
      for (long position = 0; position < bytes; position += PART_BYTES) {
        int wanted = (int) Math.min(PART_BYTES, bytes - position);
        byte[] part = left.readNBytes(wanted);
        int index = Arrays.mismatch(part, right.readNBytes(wanted));
        if (index >= 0 || part.length < wanted) {
          return position + (index >= 0 ? index : part.length);
        }
      }
      return -1;
    }
  }
}
