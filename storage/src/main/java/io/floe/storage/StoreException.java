package io.floe.storage;

import java.io.Serial;
import java.util.OptionalLong;

/// A fault of a store. The message names the path and what to do.
public final class StoreException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  /// What kind of fault it is.
  public enum Category {
    /// Another process holds the directory.
    LOCKED,
    /// The directory belongs to another node or cluster.
    WRONG_IDENTITY,

    /// A file is intact, but has a format version that this release cannot read. It must not be
    /// repaired, rebuilt or deleted.
    UNSUPPORTED_VERSION,
    /// A write or a sync failed: the store takes nothing until it is opened again.
    FAILED,
    /// No space was left; nothing was written.
    NO_SPACE,
    /// Bytes on disk are not what was written.
    DAMAGED,
    /// The disk could not read bytes that are there. The error may pass.
    UNREADABLE,
    /// Any other error of the file system.
    IO
  }

  private final Category category;
  private final long readableFrom;

  public StoreException(Category category, String message) {
    super(message);
    this.category = category;
    this.readableFrom = -1;
  }

  private StoreException(Category category, String message, Throwable cause, long readableFrom) {
    super(message, cause);
    this.category = category;
    this.readableFrom = readableFrom;
  }

  /// A fault of category UNSUPPORTED_VERSION.
  ///
  /// @param problem from [io.floe.model.bytes.FormatVersion]
  public static StoreException unsupported(Object file, String problem) {
    return new StoreException(Category.UNSUPPORTED_VERSION, file + ": " + problem);
  }

  /// Throws this exception if its category is UNSUPPORTED_VERSION. Every handler that recovers from
  /// a damaged file calls this first.
  public void throwIfUnsupported() throws StoreException {
    if (category == Category.UNSUPPORTED_VERSION) {
      throw this;
    }
  }

  /// Returns this exception if its category is NO_SPACE, which can pass, and throws it otherwise.
  public StoreException requireNoSpace() throws StoreException {
    if (category != Category.NO_SPACE) {
      throw this;
    }
    return this;
  }

  /// The same fault of category DAMAGED, with the place where reading may go on.
  public StoreException readableFrom(long offset) {
    return new StoreException(category, String.valueOf(getMessage()), this, offset);
  }

  public StoreException(Category category, String message, Throwable cause) {
    super(message, cause);
    this.category = category;
    this.readableFrom = -1;
  }

  public Category category() {
    return category;
  }

  /// The first offset behind the damage where a read may find batches again, at most the segment's
  /// end; empty when unknown. A read from there may meet the next damage.
  public OptionalLong readableFrom() {
    return readableFrom < 0 ? OptionalLong.empty() : OptionalLong.of(readableFrom);
  }
}
