package io.floe.storage.compaction;

import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.InvalidBatchException;
import java.io.Serial;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The reason why a [Cleaner] cannot go on.
public final class CleaningException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  private static final long NO_OFFSET = -1;

  /// What kind of fault it is.
  public enum Category {
    /// An input batch is damaged or cannot be decoded.
    DAMAGED,
    /// The pass needs more scratch space than it may take.
    NO_SPACE,
    /// A scratch file failed, or a codec's library cannot be loaded.
    IO,
    /// The second read of an input differs from the first, or the stored output is not what it
    /// should be.
    MISMATCH
  }

  private final Category category;
  private final long offset;

  CleaningException(Category category, String message, @Nullable Throwable cause) {
    this(category, NO_OFFSET, message, cause);
  }

  private CleaningException(
      Category category, long offset, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.category = category;
    this.offset = offset;
  }

  static CleaningException damaged(long offset, String problem) {
    return new CleaningException(
        Category.DAMAGED,
        offset,
        "the batch at offset " + offset + " is damaged: " + problem,
        null);
  }

  static CleaningException undecodable(long offset, InvalidBatchException cause) {
    return new CleaningException(
        Category.DAMAGED,
        offset,
        "the batch at offset " + offset + " cannot be decoded: " + cause.getMessage(),
        cause);
  }

  static CleaningException withoutCodec(CodecUnavailableException cause) {
    return new CleaningException(Category.IO, String.valueOf(cause.getMessage()), cause);
  }

  static CleaningException mismatch(String message) {
    return new CleaningException(Category.MISMATCH, message, null);
  }

  public Category category() {
    return category;
  }

  /// The base offset of the damaged batch. Empty for other categories.
  public OptionalLong offset() {
    return offset == NO_OFFSET ? OptionalLong.empty() : OptionalLong.of(offset);
  }
}
