package io.floe.tables.host;

import io.floe.api.table.TableException;
import io.floe.api.table.TableException.Reason;
import io.floe.storage.objects.ObjectStoreException;
import org.jspecify.annotations.Nullable;

/// The two ways in which work on a table fails, and their texts.
public final class TableFailures {
  public static final String STOPPING = "the node is stopping";

  private static final int CHARS_MAX = 1_000;

  private TableFailures() {}

  /// A failure that may pass by itself.
  public static TableException unavailable(String problem) {
    return new TableException(Reason.UNAVAILABLE, printable(problem));
  }

  /// A failure that needs an operator.
  public static TableException stopped(String problem) {
    return new TableException(Reason.CONFLICT, printable(problem));
  }

  public static boolean isStop(TableException failure) {
    return failure.reason() == Reason.CONFLICT;
  }

  /// Finds the cause inside the exceptions of Iceberg and Parquet; null if it is unexpected.
  public static @Nullable TableException expected(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof TableException known) {
        return known;
      }
      if (each instanceof ObjectStoreException) {
        return unavailable("the object store failed: " + each.getMessage());
      }
    }
    return null;
  }

  /// As [#expected], for any failure.
  public static TableException of(Throwable failure) {
    TableException known = expected(failure);
    return known == null ? unavailable(failure.toString()) : known;
  }

  /// A catalog may respond with a whole web page.
  private static String printable(String text) {
    String start = text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text;
    return start.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]+", " ");
  }
}
