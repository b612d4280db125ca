package io.floe.actors.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.floe.api.peer.Peers;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.storage.keys.IndexEntry;
import io.floe.storage.keys.IndexScope;
import io.floe.storage.keys.RunIndex;
import io.floe.testsupport.log.MemoryLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The copy of an index of two pages, from a source that fails some requests.
final class IndexCopyTest {
  private static final int END = RemoteIndex.PAGE_ENTRIES + 1;
  private static final List<IndexEntry> ENTRIES =
      LongStream.range(0, END).mapToObj(key -> new IndexEntry(key, 0, key, 0)).toList();
  private static final IndexScope SCOPE =
      new IndexScope("c", new PartitionId(new TopicId(new UUID(1, 1)), 0), false, false, List.of());

  private final MemoryLog node = new MemoryLog(FeatureLevel.HIGHEST);
  private final AtomicInteger requests = new AtomicInteger();
  private long firstPosition = END;
  private RunIndex target;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    node.register(MemoryLog.NODE, "localhost", 1);
    target = RunIndex.open(directory, SCOPE, END);
  }

  @AfterEach
  void close() throws IOException {
    target.close();
    node.close();
  }

  /// @param fails takes the number of a request, from 1
  private List<IndexEntry> copy(IntPredicate fails) throws IOException {
    Peers peers = Peers.inline(node.peers());
    peers.serve(
        IndexCalls.SCAN.handler(
            scan ->
                fails.test(requests.incrementAndGet())
                    ? Optional.empty()
                    : Optional.of(
                        new IndexCalls.Found(
                            requests.get() == 1 ? firstPosition : END, page(scan)))));
    IndexCopy copy =
        new IndexCopy(new RemoteIndex(peers, MemoryLog.NODE, SCOPE, 0, END), target, 1L << 40);
    List<IndexEntry> copied = new ArrayList<>();
    for (IndexEntry entry = copy.next(); entry != null; entry = copy.next()) {
      copied.add(entry);
    }
    return copied;
  }

  private static List<IndexEntry> page(IndexCalls.Scan scan) {
    return ENTRIES.stream()
        .filter(entry -> entry.compareTo(scan.bound()) >= 0)
        .limit(scan.limit())
        .toList();
  }

  @Test
  void resumesAtThePageThatFailed() throws IOException {
    assertThat(copy(request -> request == 2 || request == 3)).isEqualTo(ENTRIES);
    assertThat(requests).hasValue(4);
  }

  @Test
  void awaitsTheHighestPositionOfASourceThatRestarted() throws Exception {
    firstPosition = END + 1;
    FutureTask<List<IndexEntry>> copied = new FutureTask<>(() -> copy(request -> request == 2));
    Thread.ofVirtual().start(copied);
    await().atMost(1, TimeUnit.MINUTES).until(() -> requests.get() == 3);
    assertThatThrownBy(() -> copied.get(500, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    target.advance(END + 1, 0);
    assertThat(copied.get()).isEqualTo(ENTRIES);
  }

  @Test
  void failsAtOnceWhileItHasNothingToLose() {
    assertThatThrownBy(() -> copy(_ -> true)).hasMessageContaining("does not answer");
    assertThat(requests).hasValue(1);
  }

  @Test
  void givesUpASourceThatStaysAway() {
    assertThatThrownBy(() -> copy(request -> request > 1)).hasMessageContaining("does not answer");
    assertThat(requests).hasValue(2 + IndexCopy.RETRIES_MAX);
  }
}
