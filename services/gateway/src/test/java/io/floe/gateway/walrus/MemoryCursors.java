package io.floe.gateway.walrus;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Cursors that outlive the gateways of a test.
final class MemoryCursors implements CursorStore {
  final Map<String, Long> saved = new ConcurrentHashMap<>();
  private final Map<String, Long> moves = new ConcurrentHashMap<>();

  /// Every save of every topic, in order.
  final List<Long> history = new ArrayList<>();

  volatile @Nullable RuntimeException failure;

  @Override
  public CompletionStage<Optional<Place>> load(String topic) {
    Long offset = saved.get(topic);
    return failure != null
        ? CompletableFuture.failedStage(failure)
        : CompletableFuture.completedStage(
            Optional.ofNullable(offset)
                .map(place -> new Place(place, moves.getOrDefault(topic, 0L))));
  }

  @Override
  public CompletionStage<Set<String>> topics() {
    return CompletableFuture.completedStage(Set.copyOf(saved.keySet()));
  }

  @Override
  public synchronized CompletionStage<Void> save(String topic, int epoch, Place place) {
    if (failure != null) {
      return CompletableFuture.failedStage(failure);
    }
    history.add(place.offset());
    moves.put(topic, place.moves());
    saved.put(topic, place.offset());
    return CompletableFuture.completedStage(null);
  }
}
