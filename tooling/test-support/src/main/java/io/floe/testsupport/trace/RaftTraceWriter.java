package io.floe.testsupport.trace;

import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.core.RaftRole;
import io.floe.consensus.raft.core.RaftTrace;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats the actions of Raft members as the NDJSON trace of `spec/README.md`, in the order in
/// which they happen. It writes one line for each action of a core and for each event that only the
/// host sees. No name in a trace needs escaping.
///
/// Thread-safety: none. Source: "Validating Traces of Distributed Programs Against TLA+
/// Specifications" (Cirstea, Kuppe, Loillier, Merz).
public final class RaftTraceWriter {
  private final @Nullable Consumer<String> sink;
  private long lastLine;

  /// @param sink receives each line without its terminator; null disables the trace
  public RaftTraceWriter(@Nullable Consumer<String> sink) {
    this.sink = sink;
  }

  /// Writes the header. All founders but the first start with an empty log.
  public void founded(List<MemberId> founders) {
    String late = array(founders.subList(1, founders.size()));
    write(
        "{\"format\":\"floe-raft-trace/1\",\"founders\":"
            + array(founders)
            + ",\"late\":"
            + late
            + "}");
  }

  /// Number of the last line: all that a write holds that begins now.
  public long lastLine() {
    return lastLine;
  }

  /// A core took an action.
  public void happened(RaftTrace.Action action, RaftCore core) {
    String more = "";
    if (sink != null && action == RaftTrace.Action.CHANGE_MEMBERSHIP) {
      Membership membership = core.membership();
      more =
          ",\"voters\":"
              + array(membership.voters())
              + ",\"observers\":"
              + array(membership.observers());
    }
    line(action.name(), core, more);
  }

  /// A write succeeded. Must be called before the core learns of it.
  ///
  /// @param upTo the [#lastLine()] when it began
  public void persisted(RaftCore core, long upTo) {
    line("PERSISTED", core, ",\"upTo\":" + upTo);
  }

  /// A core begins with what the disk holds, the first one too.
  public void restarted(RaftCore core) {
    line("RESTART", core, "");
  }

  /// A node has an empty store.
  ///
  /// @param successor its new incarnation
  public void wiped(MemberId successor) {
    write(state("WIPE", successor, RaftRole.FOLLOWER, 0, null, 0, 0, 0, 0) + "}");
  }

  /// A node is asked for a read.
  ///
  /// @param token unique among the reads of a node
  public void askedRead(RaftCore core, long token) {
    line("ASK_READ", core, read(core, token));
  }

  /// A read is answered.
  ///
  /// @param index that was applied when the state was read
  public void servedRead(RaftCore core, long token, long index) {
    line("SERVE_READ", core, read(core, token) + ",\"index\":" + index);
  }

  private static String read(RaftCore core, long token) {
    return ",\"read\":\"" + core.self().node() + "." + token + "\"";
  }

  private void line(String action, RaftCore core, String more) {
    if (sink == null) {
      return;
    }
    long lastIndex = core.lastIndex();
    long snapshot = core.snapshot().lastIndex();
    long lastTerm =
        lastIndex == snapshot ? core.snapshot().lastTerm() : core.entry(lastIndex).term();
    write(
        state(
                action,
                core.self(),
                core.role(),
                core.term(),
                core.votedFor(),
                lastIndex,
                lastTerm,
                core.commitIndex(),
                snapshot)
            + more
            + "}");
  }

  private String state(
      String action,
      MemberId member,
      RaftRole role,
      long term,
      @Nullable MemberId vote,
      long lastIndex,
      long lastTerm,
      long commit,
      long snapshot) {
    return "{\"seq\":"
        + (lastLine + 1)
        + ",\"node\":\""
        + member
        + "\",\"action\":\""
        + action
        + "\",\"role\":\""
        + role
        + "\",\"term\":"
        + term
        + ",\"vote\":"
        + (vote == null ? "null" : "\"" + vote + "\"")
        + ",\"lastIndex\":"
        + lastIndex
        + ",\"lastTerm\":"
        + lastTerm
        + ",\"commit\":"
        + commit
        + ",\"snapshot\":"
        + snapshot;
  }

  private static String array(List<MemberId> members) {
    return members.stream()
        .map(member -> "\"" + member + "\"")
        .collect(Collectors.joining(",", "[", "]"));
  }

  private void write(String line) {
    if (sink != null) {
      lastLine++;
      sink.accept(line);
    }
  }
}
