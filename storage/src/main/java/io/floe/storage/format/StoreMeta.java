package io.floe.storage.format;

import io.floe.model.StoreIncarnation;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The identity of a store's directory (`store.meta`). It is written last when a directory is made,
/// so a directory that has it has everything.
///
/// ```
///   versions 1, 2   incarnation 8
///   version 3       incarnation 8 | owner 8 | count 4 { incarnation 8 | length 4 | path }…
///   version 4       as version 3 | is write-ahead 1 | path of the journal's directory…
/// ```
///
/// Version 3 is written only in a store with several directories. A release that knows of one
/// directory therefore refuses each of them. Likewise, version 4 is written only while the journal
/// is in another directory, where releases up to 0.4.0 would not look for it.
///
/// @param isWriteAhead whether the store may use [io.floe.storage.JournalFormat#WRITE_AHEAD] and
///   the [NewSegments] file. That is version 2 or later, which releases up to 0.2.0 refuse
/// @param owner the incarnation of the store's first directory, by which the cluster knows the
///   store
/// @param others in the first directory, all others that may hold segments
/// @param journal the directory that has the journal; null if this one has it
public record StoreMeta(
    StoreIncarnation incarnation,
    boolean isWriteAhead,
    StoreIncarnation owner,
    List<Directory> others,
    @Nullable Path journal) {

  /// Another directory of the store.
  ///
  /// @param path where it was last opened
  public record Directory(StoreIncarnation incarnation, Path path) {}

  public StoreMeta {
    others = List.copyOf(others);
  }

  /// Of a directory that has its journal.
  public StoreMeta(
      StoreIncarnation incarnation,
      boolean isWriteAhead,
      StoreIncarnation owner,
      List<Directory> others) {
    this(incarnation, isWriteAhead, owner, others, null);
  }

  /// Of a store with one directory.
  public StoreMeta(StoreIncarnation incarnation, boolean isWriteAhead) {
    this(incarnation, isWriteAhead, incarnation, List.of());
  }

  public StoreMeta withJournal(@Nullable Path directory) {
    return new StoreMeta(incarnation, isWriteAhead, owner, others, directory);
  }

  public boolean isFirst() {
    return owner.equals(incarnation);
  }

  /// Whether this directory is the whole store.
  public boolean isAlone() {
    return isFirst() && others.isEmpty();
  }

  public byte[] encode() {
    if (isAlone() && journal == null) {
      return ChecksummedFile.encode(
          ChecksummedFile.Kind.META,
          isWriteAhead ? 2 : 1,
          ByteBuffer.allocate(8).putLong(incarnation.value()).array());
    }
    int sizeBytes = 20 + others.stream().mapToInt(other -> 12 + bytes(other.path).length).sum();
    ByteBuffer payload =
        ByteBuffer.allocate(sizeBytes + (journal == null ? 0 : 1 + bytes(journal).length));
    payload.putLong(incarnation.value()).putLong(owner.value()).putInt(others.size());
    for (Directory other : others) {
      byte[] path = bytes(other.path);
      payload.putLong(other.incarnation.value()).putInt(path.length).put(path);
    }
    if (journal != null) {
      payload.put((byte) (isWriteAhead ? 1 : 0)).put(bytes(journal));
    }
    return ChecksummedFile.encode(
        ChecksummedFile.Kind.META, journal == null ? 3 : 4, payload.array());
  }

  private static byte[] bytes(Path path) {
    return path.toString().getBytes(StandardCharsets.UTF_8);
  }

  public static StoreMeta decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.META, file, name);
    StoreIncarnation incarnation = new StoreIncarnation(payload.getLong());
    int version = ChecksummedFile.version(file);
    if (version < 3) {
      return new StoreMeta(incarnation, version == 2);
    }
    StoreIncarnation owner = new StoreIncarnation(payload.getLong());
    List<Directory> others = new ArrayList<>();
    for (int left = payload.getInt(); left > 0; left--) {
      StoreIncarnation other = new StoreIncarnation(payload.getLong());
      byte[] path = new byte[payload.getInt()];
      payload.get(path);
      others.add(new Directory(other, Path.of(new String(path, StandardCharsets.UTF_8))));
    }
    if (version == 3) {
      return new StoreMeta(incarnation, true, owner, others);
    }
    boolean isWriteAhead = payload.get() != 0;
    Path journal = Path.of(StandardCharsets.UTF_8.decode(payload).toString());
    return new StoreMeta(incarnation, isWriteAhead, owner, others, journal);
  }
}
