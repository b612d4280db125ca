package io.floe.testsupport.trace;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.core.RaftRole;
import io.floe.consensus.raft.core.RaftTrace;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Formats the actions of Raft members as the NDJSON trace of `spec/README.md`, in the order in
/// which they happen. It writes one line for each action of a core and for each event that only the
/// host sees.
///
/// Thread-safety: none. Source: "Validating Traces of Distributed Programs Against TLA+
/// Specifications" (Cirstea, Kuppe, Loillier, Merz).
public final class RaftTraceWriter {
  private final @Nullable Consumer<ObjectNode> sink;
  private long lastLine;

  /// @param sink receives each line; null disables the trace
  public RaftTraceWriter(@Nullable Consumer<ObjectNode> sink) {
    this.sink = sink;
  }

  /// Writes the header. All founders but the first start with an empty log.
  public void founded(List<MemberId> founders) {
    ObjectNode header = JsonNodeFactory.instance.objectNode().put("format", "floe-raft-trace/1");
    putMembers(header, "founders", founders);
    putMembers(header, "late", founders.subList(1, founders.size()));
    write(header);
  }

  /// Number of the last line: all that a write holds that begins now.
  public long lastLine() {
    return lastLine;
  }

  /// A core took an action.
  public void happened(RaftTrace.Action action, RaftCore core) {
    line(
        action.name(),
        core,
        line -> {
          if (action == RaftTrace.Action.CHANGE_MEMBERSHIP) {
            Membership membership = core.membership();
            putMembers(line, "voters", membership.voters());
            putMembers(line, "observers", membership.observers());
          }
        });
  }

  /// A write succeeded. Must be called before the core learns of it.
  ///
  /// @param upTo the [#lastLine()] when it began
  public void persisted(RaftCore core, long upTo) {
    line("PERSISTED", core, line -> line.put("upTo", upTo));
  }

  /// A core begins with what the disk holds, the first one too.
  public void restarted(RaftCore core) {
    line("RESTART", core, _ -> {});
  }

  /// A node has an empty store.
  ///
  /// @param successor its new incarnation
  public void wiped(MemberId successor) {
    write(state("WIPE", successor, RaftRole.FOLLOWER, 0, null, 0, 0, 0, 0));
  }

  /// A node is asked for a read.
  ///
  /// @param token unique among the reads of a node
  public void askedRead(RaftCore core, long token) {
    line("ASK_READ", core, line -> line.put("read", read(core, token)));
  }

  /// A read is answered.
  ///
  /// @param index that was applied when the state was read
  public void servedRead(RaftCore core, long token, long index) {
    line("SERVE_READ", core, line -> line.put("read", read(core, token)).put("index", index));
  }

  private static String read(RaftCore core, long token) {
    return core.self().node() + "." + token;
  }

  private void line(String action, RaftCore core, Consumer<ObjectNode> addFields) {
    if (sink == null) {
      return;
    }
    long lastIndex = core.lastIndex();
    long snapshot = core.snapshot().lastIndex();
    long lastTerm =
        lastIndex == snapshot ? core.snapshot().lastTerm() : core.entry(lastIndex).term();
    ObjectNode line =
        state(
            action,
            core.self(),
            core.role(),
            core.term(),
            core.votedFor(),
            lastIndex,
            lastTerm,
            core.commitIndex(),
            snapshot);
    addFields.accept(line);
    write(line);
  }

  private ObjectNode state(
      String action,
      MemberId member,
      RaftRole role,
      long term,
      @Nullable MemberId vote,
      long lastIndex,
      long lastTerm,
      long commit,
      long snapshot) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("seq", lastLine + 1)
        .put("node", member.toString())
        .put("action", action)
        .put("role", role.name())
        .put("term", term)
        .put("vote", vote == null ? null : vote.toString())
        .put("lastIndex", lastIndex)
        .put("lastTerm", lastTerm)
        .put("commit", commit)
        .put("snapshot", snapshot);
  }

  private static void putMembers(ObjectNode line, String field, List<MemberId> members) {
    ArrayNode names = line.putArray(field);
    members.forEach(member -> names.add(member.toString()));
  }

  private void write(ObjectNode line) {
    if (sink != null) {
      lastLine++;
      sink.accept(line);
    }
  }
}
