package io.floe.storage.engine;

import static io.floe.storage.engine.TestDisks.END;
import static io.floe.storage.engine.TestDisks.GIB;
import static io.floe.storage.engine.TestDisks.TABLE_AT_END;
import static io.floe.storage.engine.TestDisks.assertWhole;
import static io.floe.storage.engine.TestDisks.write;
import static io.floe.storage.engine.TestDisks.writeSealed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.Fence;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDisk;
import io.floe.storage.StoreException;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Placement on several disks, and how a store recognizes them.
class SeveralDisksTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir(factory = MemoryDirectory.class)
  Path root;

  private TestDisks disks;

  @BeforeEach
  void makeDisks() {
    TestLogging.quiet();
    disks = new TestDisks(root);
  }

  private static FenceRequest fence(long id) {
    return new FenceRequest(TestLog.spec(id), 1, TestLog.TABLE);
  }

  @Test
  void spreadsSegmentsInProportionToFreeSpace() throws Exception {
    disks.usableBytes.put("b", 3 * GIB);
    try (SegmentStore store = disks.open("a", "b")) {
      for (int id = 1; id <= 40; id++) {
        TestLog.open(store, TestLog.spec(id));
      }

      assertThat(disks.on(store, "a")).hasSize(10);
      assertThat(disks.on(store, "b")).hasSize(30);
      assertThat(store.usableBytes()).isEqualTo(3 * GIB);
      assertThat(store.directory()).isEqualTo(disks.path("b"));
    }
  }

  @Test
  void anAddedDiskKeepsTheIncarnationAndEverySegment() throws Exception {
    StoreIncarnation incarnation;
    try (SegmentStore store = disks.open()) {
      incarnation = store.incarnation();
      writeSealed(store, 2);
    }
    try (SegmentStore store = disks.open("a", "b")) {
      for (long id = 3; id <= 6; id++) {
        write(store, id);
      }
      assertThat(disks.on(store, "b")).hasSize(2);
    }

    try (SegmentStore store = disks.open("a", "b")) {
      assertThat(store.incarnation()).isEqualTo(incarnation);
      assertThat(store.recovered())
          .extracting(each -> each.spec().id().value())
          .containsExactly(3L, 4L, 5L, 6L);
      for (long id = 1; id <= 6; id++) {
        assertWhole(store, id);
      }
      List<FenceRequest> requests =
          Stream.of(6L, 5L, 9L, 4L, 3L).map(SeveralDisksTest::fence).toList();
      List<FenceAnswer> answers = store.fence(requests).toCompletableFuture().join();
      assertThat(answers)
          .extracting(answer -> answer.segment().value())
          .containsExactly(6L, 5L, 9L, 4L, 3L);
      assertThat(answers)
          .extracting(answer -> ((FenceAnswer.Fenced) answer).durableEnd())
          .containsExactly(END, END, 100L, END, END);
      assertThat(answers)
          .extracting(answer -> ((FenceAnswer.Fenced) answer).incarnation())
          .containsOnly(incarnation);
      assertThat(store.fences()).extracting(Fence::attempt).hasSize(5).containsOnly(1L);
    }
  }

  @Test
  void aSegmentThatIsOpenedWhileItsFenceIsUnderWayTakesNoAppends() throws Exception {
    try (SegmentStore store = disks.open("a", "b")) {
      for (long id = 1; id <= 20; id++) {
        CompletionStage<List<FenceAnswer>> fenced = store.fence(List.of(fence(id)));
        try {
          TestLog log = TestLog.open(store, TestLog.spec(id));
          fenced.toCompletableFuture().join();
          assertThat(log.reserve(100)).isEqualTo(OpenSegment.Space.FAILED);
        } catch (IllegalArgumentException theFenceWasFirst) {
          assertThat(theFenceWasFirst).hasMessageContaining("in the store already");
        }
      }
    }
  }

  @Test
  void aCopyReplacesTheReplicaThatWasOpenedMeanwhile() throws Exception {
    disks.usableBytes.put("b", GIB + 1);
    try (SegmentStore store = disks.open("a", "b")) {
      for (long id = 1; id <= 2; id++) {
        SegmentCopy copy = store.beginCopy(TestLog.spec(id));
        copy.append(TestDisks.contents(id)).toCompletableFuture().join();
        long digest = write(store, id).segment().digest();
        copy.finish(END, digest, TABLE_AT_END).toCompletableFuture().join();

        assertThat(store.status(new SegmentId(id))).isNull();
      }
      assertThat(disks.on(store, "a")).isEmpty();
    }
  }

  @Test
  void theOpenSegmentsOfAFullDiskAreStrandedWhileAnotherHasRoom() throws Exception {
    try (SegmentStore store = disks.open("a", "b")) {
      write(store, 1);
      write(store, 2);
      SegmentId onB = disks.on(store, "b").getFirst();
      assertThat(store.stranded()).isEmpty();

      disks.usableBytes.put("b", 0L);
      await().atMost(SOON).until(() -> store.shortage() != null);
      assertThat(store.stranded()).extracting(SegmentSpec::id).containsExactly(onB);
      write(store, 3);
      write(store, 4);
      assertThat(disks.on(store, "b")).containsExactly(onB);
      TestDisks.seal(store, onB.value());
      assertThat(store.shortage()).isNull();

      disks.usableBytes.put("a", 0L);
      await().atMost(SOON).until(() -> store.shortage() != null);
      assertThat(store.stranded()).isEmpty();
    }
  }

  @Test
  void usesOnlyTheFirstDiskUntilTheFormatIsRaised() throws Exception {
    try (SegmentStore store = disks.openBeforeUpgrade("b")) {
      store.raiseJournalFormat(JournalFormat.SMALL_APPENDS).toCompletableFuture().join();
      writeSealed(store, 3);

      assertThat(disks.on(store, "a")).hasSize(3);
      assertThat(store.disks()).extracting(StoreDisk::isCordoned).containsExactly(false, true);
    }
    StoreMeta meta = meta("a");
    assertThat(meta.isAlone() && !meta.isWriteAhead()).as("0.2.0 can open it").isTrue();
  }

  private StoreMeta meta(String disk) throws Exception {
    return StoreMeta.decode(Files.readAllBytes(new StoreLayout(disks.path(disk)).meta()), disk);
  }

  private void writeToTwoDisks() throws Exception {
    try (SegmentStore store = disks.open("a", "b")) {
      writeSealed(store, 4);
    }
  }

  @Test
  void doesNotOpenWithoutOneOfItsDisks() throws Exception {
    writeToTwoDisks();
    Files.move(disks.path("b"), disks.path("away"));
    Files.createDirectory(disks.path("b"));

    for (String[] listed : new String[][] {{"a", "b"}, {"a"}, {}, {"a", "c"}}) {
      assertThatThrownBy(() -> disks.open(listed))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("the disk that was at " + disks.path("b") + " is missing");
    }
    assertThatThrownBy(() -> SegmentStores.openRecorded(disks.settings("a")))
        .hasMessageContaining("is missing");
    assertThat(disks.path("b")).isEmptyDirectory();
    assertThat(disks.path("c")).doesNotExist();
  }

  @Test
  void anotherStoreAtThePathOfADiskIsNotThatDisk() throws Exception {
    writeToTwoDisks();
    Files.move(disks.path("b"), disks.path("away"));
    SegmentStores.open(disks.settings("b")).close();

    assertThatThrownBy(() -> disks.open("a")).hasMessageContaining("is missing");
    assertThatThrownBy(() -> disks.open("a", "b", "away"))
        .hasMessageContaining(disks.path("b") + " belongs to another node");
  }

  @Test
  void findsADiskAtAnotherPathAndRemembersIt() throws Exception {
    writeToTwoDisks();
    Files.move(disks.path("b"), disks.path("c"));
    Files.createSymbolicLink(disks.path("link"), disks.path("c"));

    disks.open("a", "c", "link").close();

    try (SegmentStore store = SegmentStores.openRecorded(disks.settings("a"))) {
      for (long id = 1; id <= 4; id++) {
        assertWhole(store, id);
      }
      assertThat(disks.on(store, "c")).hasSize(2);
    }
  }

  @Test
  void refusesTheDisksOfAnEarlierDataDirectory() throws Exception {
    writeToTwoDisks();
    Files.move(disks.path("a"), disks.path("away"));

    assertThatThrownBy(() -> disks.open("a", "b"))
        .hasMessageContaining("or to an earlier data directory");
    assertThat(disks.path("a")).doesNotExist();
  }

  @Test
  void refusesOneDiskAsAWholeStore() throws Exception {
    writeToTwoDisks();

    for (String disk : List.of("a", "b")) {
      assertThatThrownBy(() -> SegmentStores.open(disks.settings(disk)))
          .hasMessageContaining("only one of a node's directories");
    }
    assertThatThrownBy(() -> SegmentStores.openRecorded(disks.settings("b")))
        .hasMessageContaining("only one of a node's directories");
  }

  @Test
  void refusesAClonedDisk() throws Exception {
    writeToTwoDisks();
    copy(disks.path("b"), disks.path("c"));

    assertThatThrownBy(() -> disks.open("a", "b", "c"))
        .hasMessageContaining("copies of the same directory");
  }

  @Test
  void refusesADiskWithSegmentsThatTheFirstDoesNotKnowOf() throws Exception {
    disks.open().close();
    copy(disks.path("a"), disks.path("backup"));
    writeToTwoDisks();
    Files.move(disks.path("a"), disks.path("away"));
    Files.move(disks.path("backup"), disks.path("a"));

    assertThatThrownBy(() -> disks.open("a", "b"))
        .hasMessageContaining("restored from an older copy");
    // The refusal has closed both.
    SegmentStores.open(disks.settings("a")).close();
  }

  @Test
  void aStaleFenceOnOneDiskDoesNotHideTheReplicaOnAnother() throws Exception {
    disks.usableBytes.put("b", 0L);
    try (SegmentStore store = disks.open("a", "b")) {
      store.fence(List.of(fence(1), fence(2))).toCompletableFuture().join();
      copy(disks.path("a"), disks.path("backup"));
      LongStream.of(1, 2)
          .forEach(id -> store.delete(new SegmentId(id)).toCompletableFuture().join());
    }
    disks.usableBytes.putAll(Map.of("a", 0L, "b", GIB));
    try (SegmentStore store = disks.open("a", "b")) {
      writeSealed(store, 1);
      write(store, 2);
    }
    Files.move(disks.path("a"), disks.path("away"));
    Files.move(disks.path("backup"), disks.path("a"));

    try (SegmentStore store = disks.open("a", "b")) {
      assertThat(disks.on(store, "a")).isEmpty();
      assertThat(store.recovered())
          .singleElement()
          .extracting(each -> each.endOffset())
          .isEqualTo(END);
      assertWhole(store, 1);
      assertWhole(store, 2);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }
}
