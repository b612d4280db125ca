package io.floe.http.rest;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One page of a list.
///
/// @param next the value of `after` that gives the next page; null on the last one
/// @param total the number of items on all pages
public record Page<T>(List<T> items, @Nullable String next, int total) {
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 1_000;

  /// The page that the parameters `after` and `limit` select from items ordered by name. Since
  /// `after` is a name, no item is skipped or repeated when others come or go between two pages.
  public static <T> Page<T> byName(Call call, Collection<T> all, Function<T, String> name) {
    return of(call, all, name, call.query("after"));
  }

  /// Like [#byName], for items ordered by a number that is not negative.
  public static <T> Page<T> byNumber(Call call, Collection<T> all, Function<T, Long> number) {
    return of(call, all, number, call.queryNumber("after", 0, Long.MAX_VALUE, -1));
  }

  /// The parameter `limit`.
  public static int limit(Call call) {
    return (int) call.queryNumber("limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
  }

  private static <T, K extends Comparable<K>> Page<T> of(
      Call call, Collection<T> all, Function<T, K> key, @Nullable K after) {
    int limit = limit(call);
    List<T> rest =
        all.stream()
            .filter(item -> after == null || key.apply(item).compareTo(after) > 0)
            .sorted(Comparator.comparing(key))
            .toList();
    return rest.size() <= limit
        ? new Page<>(rest, null, all.size())
        : new Page<>(rest.subList(0, limit), key.apply(rest.get(limit - 1)).toString(), all.size());
  }

  public <U> Page<U> map(Function<T, U> view) {
    return new Page<>(items.stream().map(view).toList(), next, total);
  }
}
