package io.floe.client;

import io.floe.api.log.AppendResult;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import io.floe.model.keys.AppendAttempts;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyQuery;
import io.floe.model.keys.VersionConflict;
import io.floe.model.keys.Versions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One append to a versioned topic, from its first attempt to its outcome.
///
/// It has no producer id, so that one key's conflict cannot disturb another's sequence. The
/// versions prevent duplicates, and a random id tells its own records from equal ones.
///
/// Thread-safety: its attempts follow one another, on any threads.
final class VersionedAppend {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Set<String> OWN_HEADERS =
      Set.of(Versions.VERSION, Versions.PREVIOUS, Versions.APPEND_ID);
  private static final byte[] APPEND_ID = Versions.APPEND_ID.getBytes(StandardCharsets.US_ASCII);

  private final KeyCalls calls;
  private final KeyCalls.Deadline deadline;
  private final List<KeyWrite<byte[], byte[]>> writes;
  private final PartitionId partition;
  private final ByteBuffer id = newId();
  private final ByteBuffer batch;
  private final AppendAttempts attempts = new AppendAttempts();
  private volatile boolean isSending;

  VersionedAppend(
      KeyCalls calls,
      KeyCalls.Target target,
      List<KeyWrite<byte[], byte[]>> writes,
      KeyCalls.Deadline deadline) {
    this.calls = calls;
    this.writes = writes;
    this.deadline = deadline;
    KeyLayout layout = target.layout();
    if (!layout.isVersioned()) {
      throw calls.invalid(
          "an append with a version needs a topic that was created with floe.keys=versioned");
    }
    int index = layout.partitionOf(writes.get(0).key());
    partition = target.partition(index);
    BatchBuilder builder = new BatchBuilder(Compression.NONE, Integer.MAX_VALUE);
    long nowMillis = System.currentTimeMillis();
    for (KeyWrite<byte[], byte[]> write : writes) {
      if (layout.partitionOf(write.key()) != index) {
        throw calls.invalid("the keys of one append must be in one partition");
      }
      builder.append(
          Objects.requireNonNullElse(write.timestamp(), nowMillis),
          ByteBuffer.wrap(write.key()),
          wrap(write.value()),
          headers(write));
    }
    batch = builder.build();
  }

  private static ByteBuffer newId() {
    byte[] bytes = new byte[12];
    RANDOM.nextBytes(bytes);
    return ByteBuffer.wrap(Base64.getUrlEncoder().encode(bytes));
  }

  private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }

  private List<RecordHeader> headers(KeyWrite<byte[], byte[]> write) {
    List<RecordHeader> headers = new ArrayList<>();
    headers.add(number(Versions.VERSION, write.version()));
    if (write.expectedVersion() != write.version() - 1) {
      headers.add(number(Versions.PREVIOUS, write.expectedVersion()));
    }
    headers.add(new RecordHeader(Versions.APPEND_ID, id));
    for (Header header : write.headers()) {
      if (!OWN_HEADERS.contains(header.key())) {
        headers.add(new RecordHeader(header.key(), wrap(header.value())));
      }
    }
    return headers;
  }

  private static RecordHeader number(String name, long value) {
    return new RecordHeader(
        name, ByteBuffer.wrap(Long.toString(value).getBytes(StandardCharsets.US_ASCII)));
  }

  /// Once an attempt is in doubt, every failure leaves the outcome unknown.
  CompletionStage<KeyAppend> run() {
    return attempt()
        .exceptionallyCompose(
            failure -> {
              Throwable cause = ClientErrors.unwrap(failure);
              if (!isSending && !attempts.isInDoubt()) {
                return CompletableFuture.failedStage(cause);
              }
              return CompletableFuture.failedStage(
                  new KeysException(
                          KeysException.Reason.OUTCOME_UNKNOWN,
                          calls.topic,
                          "the append may be stored or not: " + cause.getMessage())
                      .initCause(cause));
            });
  }

  private CompletionStage<KeyAppend> attempt() {
    return deadline
        .<AppendOutcome>within(
            () -> {
              CompletableFuture<AppendOutcome> outcome = new CompletableFuture<>();
              isSending = true;
              calls.client.append(partition, null, batch.duplicate(), outcome::complete);
              return outcome;
            })
        .thenCompose(this::ended);
  }

  private CompletionStage<KeyAppend> ended(AppendOutcome outcome) {
    isSending = false;
    if (outcome instanceof AppendOutcome.Denied denied) {
      throw ClientErrors.about(calls.topic, denied.refusal());
    }
    if (outcome instanceof AppendOutcome.Invalid invalid) {
      throw calls.invalid(invalid.message());
    }
    AppendResult result = ((AppendOutcome.Of) outcome).result();
    if (result instanceof AppendResult.Acked acked) {
      return CompletableFuture.completedStage(
          new KeyAppend.Stored(partition.index(), acked.baseOffset()));
    }
    if (result instanceof AppendResult.Unknown unknown) {
      attempts.outcomeUnknown();
      return again(unknown.message());
    }
    AppendResult.Refused refused = (AppendResult.Refused) result;
    VersionConflict conflict = refused.conflict();
    if (conflict != null) {
      return resolve(conflict);
    }
    if (refused.reason() == AppendResult.Reason.MIRRORED || calls.isDeleted(partition)) {
      throw calls.invalid(refused.message());
    }
    return again(refused.message());
  }

  private CompletionStage<KeyAppend> again(String problem) {
    return deadline.pause(problem).thenCompose(paused -> attempt());
  }

  private CompletionStage<KeyAppend> resolve(VersionConflict conflict) {
    AppendAttempts.Verdict verdict = attempts.conflict(conflict);
    if (verdict != AppendAttempts.Verdict.READ_BACK) {
      return CompletableFuture.completedStage(notStored(verdict, conflict));
    }
    byte[] key = writes.get(conflict.recordIndex()).key();
    return calls
        .read(partition, KeyQuery.history(key, 0, conflict.expected() + 1, 1), deadline)
        .thenApply(
            page ->
                page.map((record, epoch) -> readBack(conflict, key, record)).stream()
                    .findFirst()
                    .orElseGet(() -> notStored(AppendAttempts.Verdict.UNKNOWN, conflict)));
  }

  private KeyAppend readBack(VersionConflict conflict, byte[] key, RecordCursor record) {
    long version = Versions.of(record);
    boolean isOwn =
        record.findLastHeader(APPEND_ID)
            && record
                .buffer()
                .slice(record.foundHeaderPosition(), record.foundHeaderSize())
                .equals(id);
    AppendAttempts.Verdict verdict =
        AppendAttempts.readBack(conflict, isOwn, Versions.previous(record, version));
    if (verdict != AppendAttempts.Verdict.STORED) {
      return notStored(verdict, conflict);
    }
    int index =
        IntStream.range(0, writes.size())
            .filter(
                i -> writes.get(i).version() == version && Arrays.equals(writes.get(i).key(), key))
            .findFirst()
            .orElseThrow();
    return new KeyAppend.Stored(partition.index(), record.offset() - index);
  }

  private static KeyAppend notStored(AppendAttempts.Verdict verdict, VersionConflict conflict) {
    if (verdict == AppendAttempts.Verdict.CONFLICT) {
      return new KeyAppend.Conflict(conflict.recordIndex(), conflict.last());
    }
    throw new IllegalStateException("an earlier attempt got no answer; " + conflict.message());
  }
}
