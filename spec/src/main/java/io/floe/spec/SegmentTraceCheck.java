package io.floe.spec;

import io.floe.spec.RaftTraceCheck.Verdict;
import java.util.List;

/// Checks that what the replicas, writers and sealers of one partition did is a behaviour of
/// `Segments.tla`.
public final class SegmentTraceCheck {
  private SegmentTraceCheck() {}

  /// Checks a trace.
  ///
  /// @param lines of an NDJSON trace in the order in which things happened
  /// @param heapMegabytes of the JVM that TLC runs in
  /// @throws MalformedTrace when a line cannot be read
  public static Verdict check(List<String> lines, int heapMegabytes) {
    SegmentTraceModule module = new SegmentTraceModule(lines);
    try (Tlc tlc = new Tlc(heapMegabytes, line -> {})) {
      TlcResult result = tlc.checkSegmentTrace(module.text());
      return RaftTraceCheck.verdict(result, lines, module.size(), module::lineNumberOf);
    }
  }
}
