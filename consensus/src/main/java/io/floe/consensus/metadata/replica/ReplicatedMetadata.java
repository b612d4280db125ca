package io.floe.consensus.metadata.replica;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.metadata.core.UnsupportedLevel;
import io.floe.consensus.raft.core.Entry;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.Snapshot;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.consensus.raft.sessions.SessionResult;
import io.floe.consensus.raft.sessions.SessionTable;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.MetadataState;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// The metadata as a function of the replicated log: every member applies the same entries in the
/// same order and has the same state, sessions and answers.
///
/// An entry holds a *command*, judged when it is applied, against the state at its place of the log
/// ([MetadataMachine#decide]). So a command that no longer fits is refused, by every member alike.
///
/// ```
/// snapshot  version(1)=2 length(v) sessions { size(v) length(v) deflated }… 0
/// deflated: a chunk of MetadataSnapshot, which has `size` bytes
/// (v): as in RaftCodec
/// ```
///
/// Thread-safety: none. Errors: [UnsupportedLevel] for an entry or a snapshot of a higher feature
/// level, and [BrokenInvariant] for any other that cannot be read. The member must stop: if it
/// skipped an entry, its state would differ from the others'.
public final class ReplicatedMetadata {
  /// Sessions kept: one for each process incarnation of a node, and the tools'.
  static final int SESSIONS_MAX = 1_000;

  /// Commands of a session that were applied and whose answer its owner did not confirm.
  public static final int ANSWERS_MAX = 10_000;

  private static final FormatVersion VERSION = new FormatVersion("metadata snapshot", 2);
  private static final int HEAD_BYTES = 8;

  private final SessionTable sessions = new SessionTable(SESSIONS_MAX, ANSWERS_MAX);
  private MetadataState state = MetadataState.EMPTY;
  private long appliedIndex;

  /// What an entry did.
  ///
  /// @param command what was in it; null for entries that only hold a place
  /// @param result of the command; null likewise
  /// @param events what changed
  public record Applied(
      long index,
      @Nullable SessionCommand command,
      @Nullable SessionResult result,
      List<MetadataEvent> events) {
    public Applied {
      events = List.copyOf(events);
    }
  }

  public MetadataState state() {
    return state;
  }

  /// Of the last entry that was applied or that a snapshot covers.
  public long appliedIndex() {
    return appliedIndex;
  }

  /// Applies the next entry.
  public Applied apply(Entry entry) {
    if (entry.index() != appliedIndex + 1) {
      throw new BrokenInvariant("replicated metadata", "entry " + entry + " after " + appliedIndex);
    }
    appliedIndex = entry.index();
    if (entry.kind() != Entry.Kind.COMMAND) {
      return new Applied(entry.index(), null, null, List.of());
    }
    try {
      SessionCommand command = SessionCommand.decode(entry.payload());
      Execution execution = new Execution();
      SessionResult result = sessions.apply(entry.index(), command, execution::run);
      return new Applied(entry.index(), command, result, execution.events);
    } catch (RuntimeException unreadable) {
      rethrowUnsupportedLevel(unreadable);
      throw new BrokenInvariant(
          "replicated metadata",
          "entry " + entry + " cannot be applied by this version: " + unreadable);
    }
  }

  private static void rethrowUnsupportedLevel(RuntimeException unreadable) {
    if (unreadable.getCause() instanceof UnsupportedLevel unsupported) {
      throw unsupported;
    }
  }

  private final class Execution {
    private List<MetadataEvent> events = List.of();

    Payload run(Payload command) {
      CommandResult result =
          switch (MetadataMachine.decide(state, CommandCodec.decode(command.bytes()))) {
            case Decision.Refused refused -> new CommandResult.Refused(refused.refusal());
            case Decision.Accepted accepted -> {
              events = accepted.events();
              for (MetadataEvent event : events) {
                state = MetadataMachine.apply(state, event);
              }
              yield new CommandResult.Applied(state.version());
            }
          };
      return Payload.of(CommandCodec.encodeResult(result));
    }
  }

  /// What a snapshot of this moment is made of; [Frozen#encode()] may run on another thread.
  public Frozen freeze() {
    return new Frozen(appliedIndex, sessions.encode(), state);
  }

  /// The state machine at a place of the log.
  public record Frozen(long index, Payload sessions, MetadataState state) {
    public Payload encode() {
      ByteWriter out = new ByteWriter(HEAD_BYTES + sessions.sizeBytes());
      out.u8(VERSION.number()).varBytes(sessions.bytes());
      MetadataSnapshot.write(state, chunk -> out.var(chunk.length).varBytes(deflated(chunk)));
      return Payload.of(out.var(0).toBytes());
    }

    /// Segments are much alike, and those of a large cluster must fit in one write of the journal.
    private static byte[] deflated(byte[] chunk) {
      Deflater deflater = new Deflater(Deflater.BEST_SPEED);
      try {
        deflater.setInput(chunk);
        deflater.finish();
        byte[] out = new byte[chunk.length / 2 + HEAD_BYTES];
        int size = 0;
        while (!deflater.finished()) {
          if (size == out.length) {
            out = Arrays.copyOf(out, 2 * size);
          }
          size += deflater.deflate(out, size, out.length - size);
        }
        return Arrays.copyOf(out, size);
      } finally {
        deflater.end();
      }
    }
  }

  /// Becomes what a snapshot says; [Snapshot#NONE] is an empty one.
  public void restore(Snapshot snapshot) {
    appliedIndex = snapshot.lastIndex();
    if (snapshot.data().sizeBytes() == 0) {
      sessions.restore(new SessionTable(SESSIONS_MAX, ANSWERS_MAX).encode());
      state = MetadataState.EMPTY;
      return;
    }
    try {
      read(new ByteReader(snapshot.data().bytes()));
    } catch (MalformedBytes malformed) {
      rethrowUnsupportedLevel(malformed);
      throw new BrokenInvariant(
          "replicated metadata", "a snapshot cannot be read: " + malformed.getMessage());
    }
  }

  private void read(ByteReader in) {
    int version = in.u8();
    if (version != VERSION.number()) {
      throw new BrokenInvariant("replicated metadata", VERSION.unsupported(version));
    }
    sessions.restore(Payload.of(in.varBytes()));
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    for (int sizeBytes = in.varInt(); sizeBytes > 0; sizeBytes = in.varInt()) {
      assembler.add(inflated(sizeBytes, in.varBytes()));
    }
    in.end();
    state = assembler.done();
  }

  private static byte[] inflated(int sizeBytes, byte[] deflated) {
    byte[] chunk = new byte[sizeBytes];
    Inflater inflater = new Inflater();
    try {
      inflater.setInput(deflated);
      if (inflater.inflate(chunk) < sizeBytes) {
        throw new MalformedBytes("a chunk is shorter than " + sizeBytes + " bytes");
      }
      return chunk;
    } catch (DataFormatException e) {
      throw new MalformedBytes("a chunk cannot be inflated: " + e.getMessage());
    } finally {
      inflater.end();
    }
  }
}
