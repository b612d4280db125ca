package io.floe.actors.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.tiering.TieringException;
import io.floe.storage.objects.DirectoryObjectStore;
import io.floe.storage.objects.ObjectBody;
import io.floe.storage.objects.ObjectStore;
import io.floe.storage.objects.ObjectStoreException;
import io.floe.storage.objects.ObjectStoreException.Kind;
import io.floe.testsupport.Waits;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreBucketTest {
  private static final List<String> KEYS = IntStream.range(0, 500).mapToObj(i -> "k/" + i).toList();

  private interface Deletion {
    void run(String key) throws ObjectStoreException;
  }

  private record Deleting(Deletion deletion) implements ObjectStore {
    @Override
    public void delete(String key) throws ObjectStoreException {
      deletion.run(key);
    }

    @Override
    public void put(String key, ObjectBody body) {
      throw new AssertionError(key);
    }

    @Override
    public void get(String key, long position, List<ByteBuffer> targets) {
      throw new AssertionError(key);
    }

    @Override
    public void list(String prefix, Visitor visitor) {
      throw new AssertionError(prefix);
    }

    @Override
    public void close() {}
  }

  @Test
  void listsNoFileThatTieringCannotHaveWritten(@TempDir Path directory) throws Exception {
    ObjectStore store = new DirectoryObjectStore(directory);
    store.put("pins/a", ObjectBody.of(new byte[1]));
    store.put("pins/Thumbs.db", ObjectBody.of(new byte[1]));
    List<String> listed = new ArrayList<>();

    new StoreBucket(store, Runnable::run).list("pins/", (key, _) -> listed.add(key));

    assertThat(listed).containsExactly("pins/a");
  }

  @Test
  void deletesEachKeyOnceAndSideBySide() throws Exception {
    List<String> deleted = new CopyOnWriteArrayList<>();
    Deletion waitsForTheOthers =
        key -> {
          deleted.add(key);
          if (deleted.size() < StoreBucket.DELETERS) {
            Waits.await().until(() -> deleted.size() >= StoreBucket.DELETERS);
          }
        };

    new StoreBucket(new Deleting(waitsForTheOthers), Thread::startVirtualThread).deleteAll(KEYS);

    assertThat(deleted).containsExactlyInAnyOrderElementsOf(KEYS);
  }

  @Test
  void stopsAtAFailureAndReportsIt() {
    AtomicInteger attempts = new AtomicInteger();
    Deletion denied =
        _ -> {
          attempts.incrementAndGet();
          throw new ObjectStoreException(Kind.DENIED, "access is denied");
        };

    assertThatThrownBy(
            () -> new StoreBucket(new Deleting(denied), Thread::startVirtualThread).deleteAll(KEYS))
        .isInstanceOf(TieringException.class)
        .hasMessage("access is denied");
    assertThat(attempts).hasValueBetween(1, StoreBucket.DELETERS);
  }

  @Test
  void failsWhenTheNodeTakesNoMoreWork() {
    Executor closed =
        _ -> {
          throw new RejectedExecutionException("the node is stopping");
        };

    assertThatThrownBy(() -> new StoreBucket(new Deleting(_ -> {}), closed).deleteAll(KEYS))
        .isInstanceOf(TieringException.class)
        .hasMessage("the node is stopping");
  }
}
