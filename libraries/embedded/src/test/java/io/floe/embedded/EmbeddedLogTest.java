package io.floe.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.embedded.EmbeddedCursor.Saving;
import io.floe.model.SegmentId;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.Errno;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class EmbeddedLogTest {
  @TempDir Path dir;

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static List<byte[]> batch(int first, int count) {
    return IntStream.range(first, first + count).mapToObj(i -> bytes("r" + i)).toList();
  }

  private static List<String> texts(EmbeddedTopic topic) {
    List<String> texts = new ArrayList<>();
    long offset = topic.beginOffset();
    List<EmbeddedRecord> read = topic.read(offset, 100, 1 << 20);
    while (!read.isEmpty()) {
      for (EmbeddedRecord record : read) {
        assertThat(record.offset()).isEqualTo(offset);
        texts.add(record.text());
        offset++;
      }
      read = topic.read(offset, 100, 1 << 20);
    }
    return texts;
  }

  private static List<String> wanted(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "r" + i).toList();
  }

  private static String text(@Nullable EmbeddedRecord record) {
    return Objects.requireNonNull(record).text();
  }

  @ParameterizedTest
  @EnumSource(Sync.class)
  void keepsEverythingOverARestart(Sync sync) {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSync(sync);
    for (int life = 0; life < 5; life++) {
      try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
        EmbeddedTopic topic = log.topic("t");
        assertThat(topic.endOffset()).isEqualTo(life * 10L);
        for (int i = 0; i < 5; i++) {
          assertThat(topic.append(bytes("r" + (life * 10 + i)))).isEqualTo(life * 10L + i);
        }
        assertThat(topic.appendBatch(batch(life * 10 + 5, 5))).isEqualTo(life * 10L + 5);
        topic.flush();
        assertThat(texts(topic)).isEqualTo(wanted(0, life * 10 + 10));
        assertThat(log.topics()).containsExactly("t");
      }
    }
  }

  /// A save of a cursor syncs what was written before it. So a loss of power takes no record that a
  /// saved cursor has passed: its offset would go to another one, which that cursor never sees.
  @ParameterizedTest
  @ValueSource(strings = {"a saved cursor", "an append with EACH", "flush"})
  void aLossOfPowerTakesOnlyWhatWasWrittenSinceTheLastSync(String sync) throws Exception {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(32), dir.resolve("attic"), 1);
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSync(Sync.WRITTEN);
    EmbeddedLog log =
        EmbeddedLog.on(SegmentStores.open(StoreSettings.of(dir.resolve("log")), io), settings);
    EmbeddedTopic topic = log.topic("t");
    for (int i = 0; i < 19; i++) {
      topic.append(bytes("r" + i));
    }
    topic.appendBatch(batch(19, 1), sync.contains("EACH") ? Sync.EACH : Sync.WRITTEN);
    EmbeddedCursor cursor = topic.cursor("c");
    switch (sync) {
      case "a saved cursor" -> {
        assertThat(cursor.poll(20, Long.MAX_VALUE)).hasSize(20);
        cursor.commit();
      }
      case "flush" -> topic.flush();
      default -> {}
    }
    int written = 20;
    do {
      topic.append(bytes("r" + written++));
    } while (io.unsyncedWrites() == 0);
    io.cutPower();
    assertThatThrownBy(log::close).isInstanceOf(EmbeddedException.class);
    io.applyPowerLoss(PowerLoss.everythingUnsynced());

    try (EmbeddedLog again = EmbeddedLog.open(dir.resolve("log"), settings)) {
      EmbeddedTopic kept = again.topic("t");
      int end = (int) kept.endOffset();
      // The store syncs by itself now and then: it may have done so just before.
      assertThat(end).isBetween(20, written);
      assertThat(texts(kept)).isEqualTo(wanted(0, end));
      assertThat(kept.cursor("c").position()).isEqualTo(cursor.position());
      assertThat(kept.append(bytes("new"))).isEqualTo(end);
    }
  }

  @Test
  void aCursorBehindTheEndComesBackToIt() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      log.topic("t").append(bytes("r0"));
      log.topic("t").cursor("c").seek(5);
      log.topic("t").cursor("c").commit();
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      log.topic("t").append(bytes("r1"));
      assertThat(text(log.topic("t").cursor("c").next())).isEqualTo("r1");
    }
  }

  @Test
  void rollsAndReadsAcrossFiles() {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 10);
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      EmbeddedTopic topic = log.topic("t");
      for (int i = 0; i < 200; i++) {
        topic.append(bytes("r" + i));
      }
      assertThat(texts(topic)).isEqualTo(wanted(0, 200));
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      assertThat(texts(log.topic("t"))).isEqualTo(wanted(0, 200));
    }
  }

  @Test
  void saysWhatATopicTakesOnTheDisk() {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 20);
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      EmbeddedTopic topic = log.topic("t");
      assertThat(topic.sizeBytes()).isZero();
      for (int i = 0; i < 5; i++) {
        topic.append(new byte[512 << 10]);
      }
      log.topic("other").append(new byte[512 << 10]);
      // Two segments that are full and one that is not.
      assertThat(topic.sizeBytes()).isBetween(5L << 19, (5L << 19) + 10_000);
      topic.deleteBefore(4);
      assertThat(topic.sizeBytes()).isBetween(1L << 19, (1L << 19) + 10_000);
    }
  }

  @Test
  void peekingGoesNowhere() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      EmbeddedCursor cursor = topic.cursor("c");
      assertThat(cursor.peek()).isNull();
      topic.appendBatch(batch(0, 3));
      assertThat(text(cursor.peek())).isEqualTo("r0");
      assertThat(text(cursor.peek())).isEqualTo("r0");
      assertThat(text(cursor.next())).isEqualTo("r0");
      assertThat(text(cursor.next())).isEqualTo("r1");
      assertThat(topic.unread("c")).isEqualTo(1);
      assertThat(text(cursor.next())).isEqualTo("r2");
      assertThat(cursor.next()).isNull();
    }
  }

  @Test
  void namedCursorsAreIndependentAndSurvive() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      topic.appendBatch(batch(0, 10));
      EmbeddedCursor one = topic.cursor("one");
      assertThat(one.poll(4, Long.MAX_VALUE)).hasSize(4);
      one.commit();
      EmbeddedCursor two = topic.cursor("two");
      assertThat(two.poll(7, Long.MAX_VALUE)).hasSize(7);
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      assertThat(text(topic.cursor("one").next())).isEqualTo("r4");
      assertThat(text(topic.cursor("two").next())).isEqualTo("r0");
      topic.cursor("one").seek(0);
      assertThat(text(topic.cursor("one").next())).isEqualTo("r0");
    }
  }

  @Test
  void savesBeforeOrBehindTheRecord() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      topic.appendBatch(batch(0, 10));
      assertThat(text(topic.cursor("most").next(Saving.AT_MOST_ONCE))).isEqualTo("r0");
      assertThat(text(topic.cursor("least").next(Saving.AT_LEAST_ONCE))).isEqualTo("r0");
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      assertThat(text(topic.cursor("most").next())).isEqualTo("r1");
      assertThat(text(topic.cursor("least").next(Saving.AT_LEAST_ONCE))).isEqualTo("r0");
      assertThat(text(topic.cursor("least").next(Saving.AT_LEAST_ONCE))).isEqualTo("r1");
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      assertThat(text(log.topic("t").cursor("least").next())).isEqualTo("r1");
    }
  }

  @Test
  void oneCursorGivesEachRecordToOneOfItsUsers() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      topic.appendBatch(batch(0, 2_000));
      ConcurrentSkipListSet<Long> seen = new ConcurrentSkipListSet<>();
      List<String> twice = new ArrayList<>();
      List<Thread> users = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        users.add(
            Thread.ofVirtual()
                .start(
                    () -> {
                      EmbeddedCursor cursor = topic.cursor("shared");
                      for (EmbeddedRecord next = cursor.next();
                          next != null;
                          next = cursor.next()) {
                        if (!seen.add(next.offset())) {
                          synchronized (twice) {
                            twice.add(next.text());
                          }
                        }
                      }
                    }));
      }
      for (Thread user : users) {
        user.join();
      }
      assertThat(seen).hasSize(2_000);
      assertThat(twice).isEmpty();
    }
  }

  @Test
  void threadsShareSyncsAndKeepOffsetsDense() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      Set<Long> offsets = new ConcurrentSkipListSet<>();
      List<Thread> writers = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        writers.add(
            Thread.ofVirtual()
                .start(
                    () -> {
                      for (int j = 0; j < 50; j++) {
                        offsets.add(topic.append(new byte[500]));
                      }
                    }));
      }
      for (Thread writer : writers) {
        writer.join();
      }
      assertThat(offsets).hasSize(500).contains(0L, 499L);
      assertThat(topic.endOffset()).isEqualTo(500);
    }
  }

  @Test
  void deletesOldFilesAndSaysSoToLateReaders() {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 10);
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      EmbeddedTopic topic = log.topic("t");
      for (int i = 0; i < 100; i++) {
        topic.append(bytes("r" + i));
      }
      long begin = topic.deleteBefore(50);
      assertThat(begin).isBetween(20L, 50L);
      assertThatThrownBy(() -> topic.read(0, 1, 1))
          .isInstanceOfSatisfying(
              EmbeddedException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.OUT_OF_RANGE);
                assertThat(e.nextOffset()).isEqualTo(begin);
              });
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      EmbeddedTopic topic = log.topic("t");
      assertThat(texts(topic)).isEqualTo(wanted((int) topic.beginOffset(), 100));
      assertThat(topic.deleteBefore(100)).isBetween(50L, 100L);
      assertThat(topic.append(bytes("r100"))).isEqualTo(100);
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      assertThat(log.topic("t").endOffset()).isEqualTo(101);
    }
  }

  @Test
  void aReaderThatADeletionOvertakesHearsWhereToGoOn() throws Exception {
    SegmentStore store = SegmentStores.open(StoreSettings.of(dir));
    AtomicReference<Runnable> beforeRead = new AtomicReference<>(() -> {});
    SegmentStore observed =
        (SegmentStore)
            Proxy.newProxyInstance(
                SegmentStore.class.getClassLoader(),
                new Class<?>[] {SegmentStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("reads")) {
                    beforeRead.getAndSet(() -> {}).run();
                  }
                  return method.invoke(store, arguments);
                });
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 10);
    try (EmbeddedLog log = EmbeddedLog.on(observed, settings)) {
      EmbeddedTopic topic = log.topic("t");
      for (int i = 0; i < 30; i++) {
        topic.append(bytes("r" + i));
      }
      beforeRead.set(
          () -> {
            topic.deleteBefore(30);
            // One more deletion, behind those.
            store.delete(new SegmentId(1_000)).toCompletableFuture().join();
          });
      assertThatThrownBy(() -> topic.read(0, 1, 1))
          .isInstanceOfSatisfying(
              EmbeddedException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.OUT_OF_RANGE);
                assertThat(e.nextOffset()).isEqualTo(topic.beginOffset()).isPositive();
              });
    }
  }

  /// A log whose disk is full for some writes.
  private EmbeddedLog openOnFullDisk(Predicate<Transfer> isFull)
      throws StoreException, IOException {
    return EmbeddedLog.on(storeOnFullDisk(isFull, 64 << 20), EmbeddedSettings.DEFAULT);
  }

  private SegmentStore storeOnFullDisk(Predicate<Transfer> isFull, long writeBackBytes)
      throws StoreException, IOException {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(32), dir.resolve("attic"), 1);
    io.add(
        Fault.failIf(
            transfer -> transfer.kind() == Transfer.Kind.WRITE && isFull.test(transfer),
            Errno.ENOSPC));
    StoreSettings usual = StoreSettings.of(dir.resolve("log"));
    StoreSettings settings =
        new StoreSettings(
            usual.directory(),
            usual.io(),
            usual.inflightBytesMax(),
            usual.tailCacheBytes(),
            writeBackBytes,
            usual.openFilesMax(),
            usual.indexIntervalBytes(),
            usual.hotFileBytes(),
            usual.poolFilesMax());
    return SegmentStores.open(settings, io);
  }

  /// No file grows on a full disk.
  private static boolean isGrowing(Transfer write) {
    return write.position() >= write.path().toFile().length();
  }

  private static void assertFull(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            EmbeddedException.class,
            e -> assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.NO_SPACE));
  }

  @Test
  void topicsCanBeDeletedWhileOnlyTheReserveIsLeft() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      log.topic("kept").append(bytes("x"));
      log.topic("old").append(bytes("x"));
    }
    StoreSettings settings = StoreSettings.of(dir);
    try (EmbeddedLog log =
        EmbeddedLog.on(SegmentStores.open(settings, new LowSpaceIo()), EmbeddedSettings.DEFAULT)) {
      assertFull(() -> log.topic("kept").append(bytes("y")));
      log.deleteTopic("old");
      assertThat(log.topics()).containsExactly("kept");
    }
  }

  @Test
  void offsetsGoOnAfterAFullDiskWasEmptied() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      log.topic("t").appendBatch(batch(0, 100));
    }
    AtomicBoolean isFull = new AtomicBoolean();
    try (EmbeddedLog log = openOnFullDisk(write -> isFull.get() && isGrowing(write))) {
      EmbeddedTopic topic = log.topic("t");
      isFull.set(true);
      assertFull(() -> topic.append(bytes("x")));
      topic.deleteBefore(100);
      assertThat(topic.endOffset()).isEqualTo(100);
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      assertThat(log.topic("t").append(bytes("r100"))).isEqualTo(100);
    }
  }

  @Test
  void aFullDiskDoesNotKeepALogClosed() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      log.topic("t").appendBatch(batch(0, 100));
      log.topic("old").append(bytes("x"));
    }
    AtomicBoolean isFull = new AtomicBoolean(true);
    try (EmbeddedLog log = openOnFullDisk(write -> isFull.get() && isGrowing(write))) {
      EmbeddedTopic topic = log.topic("t");
      assertThat(texts(topic)).isEqualTo(wanted(0, 100));
      assertFull(() -> topic.append(bytes("x")));
      Lane.await(topic.save("c", 7));
      log.deleteTopic("old");
    }
    try (EmbeddedLog log = openOnFullDisk(write -> isFull.get() && isGrowing(write))) {
      assertThat(log.topics()).containsExactly("t");
      EmbeddedTopic topic = log.topic("t");
      assertFull(() -> topic.append(bytes("x")));
      isFull.set(false);
      assertThat(topic.append(bytes("r100"))).isEqualTo(100);
      assertThat(texts(topic)).isEqualTo(wanted(0, 101));
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      assertThat(log.topics()).containsExactly("t");
      assertThat(texts(log.topic("t"))).isEqualTo(wanted(0, 101));
      assertThat(log.topic("t").cursor("c").position()).isEqualTo(7);
    }
  }

  @Test
  void whatAFullDiskRefusedIsDoneWhenItIsAskedForAgain() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      log.topic("t").appendBatch(batch(0, 100));
      log.topic("old").append(bytes("x"));
    }
    AtomicBoolean isFull = new AtomicBoolean();
    // The journal takes the catalog's changes until the memory for write-back is full.
    SegmentStore store = storeOnFullDisk(write -> isFull.get() && isGrowing(write), 64 << 10);
    try (EmbeddedLog log = EmbeddedLog.on(store, EmbeddedSettings.DEFAULT)) {
      EmbeddedTopic topic = log.topic("t");
      topic.append(bytes("r100"));
      EmbeddedCursor cursor = topic.cursor("c");
      isFull.set(true);
      List<Event> smallest = List.of(new Event.TopicDropped(new UUID(0, 1)));
      assertFull(
          () -> {
            while (true) {
              // One at a time, or they would add up to an append that bypasses the journal.
              Lane.await(log.record(smallest));
            }
          });
      assertFull(() -> cursor.next(Saving.AT_MOST_ONCE));
      assertThat(text(cursor.peek())).isEqualTo("r0");
      cursor.seek(5);
      assertFull(cursor::commit);
      assertFull(cursor::commit);
      assertFull(() -> topic.deleteBefore(100));
      assertThat(topic.beginOffset()).isZero();
      assertFull(() -> log.deleteTopic("old"));
      assertFull(() -> log.topic("new"));
      assertThat(log.topics()).containsExactly("old", "t");
      isFull.set(false);
      // The shortage lasts until every refused flush has been repeated.
      Waits.eventually(() -> store.shortage() == null);
      cursor.commit();
      assertThat(topic.deleteBefore(100)).isEqualTo(100);
      log.deleteTopic("old");
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      assertThat(log.topics()).containsExactly("t");
      assertThat(log.topic("t").beginOffset()).isEqualTo(100);
      assertThat(log.topic("t").cursor("c").position()).isEqualTo(5);
    }
  }

  @Test
  void aFullCatalogGoesOnUntilThereIsRoomForTheNext() throws Exception {
    AtomicBoolean isFull = new AtomicBoolean();
    String cursor = "c".repeat(60_000);
    try (EmbeddedLog log =
        openOnFullDisk(write -> isFull.get() && write.path().toFile().length() == 0)) {
      EmbeddedTopic topic = log.topic("t");
      isFull.set(true);
      // The catalog is begun anew after 4 MiB.
      for (int i = 0; i < 72; i++) {
        Lane.await(topic.save(cursor, i));
      }
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      assertThat(log.topics()).containsExactly("t");
      Lane.await(log.topic("t").save(cursor, 72));
    }
  }

  @Test
  void filesWhoseDeletionACrashCutShortGoWithTheNextOpening() throws IOException {
    Path log = dir.resolve("log");
    Path copy = dir.resolve("copy");
    try (EmbeddedLog first = EmbeddedLog.open(log)) {
      first.topic("t").appendBatch(batch(0, 100));
    }
    EmbeddedLog.open(log).close();
    List<Path> sealed;
    try (Stream<Path> files = Files.walk(log.resolve("segments"))) {
      sealed = files.filter(each -> each.toString().endsWith(".footer")).toList();
    }
    assertThat(sealed).hasSize(1);
    Path footer = sealed.getFirst();
    Path data = Path.of(footer.toString().replace(".footer", ".log"));
    Files.createDirectories(copy);
    Files.copy(footer, copy.resolve("footer"));
    Files.copy(data, copy.resolve("data"));
    try (EmbeddedLog second = EmbeddedLog.open(log)) {
      second.deleteTopic("t");
    }
    assertThat(footer).doesNotExist();
    Files.copy(copy.resolve("footer"), footer);
    Files.copy(copy.resolve("data"), data);
    EmbeddedLog.open(log).close();
    assertThat(footer).doesNotExist();
    assertThat(data).doesNotExist();
  }

  @Test
  void aFlippedBitInASealedFileIsToldAndCostsOneBatch() throws IOException {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 10);
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      for (int i = 0; i < 100; i += 5) {
        var _ = log.topic("t").appendLater(batch(i, 5));
      }
      log.topic("t").flush();
    }
    Path damaged = null;
    try (Stream<Path> files = Files.walk(dir.resolve("segments"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".log")).toList()) {
        byte[] data = Files.readAllBytes(file);
        int at = new String(data, ISO_8859_1).indexOf("r42");
        if (at >= 0) {
          damaged = file;
          data[at + 1] ^= 1;
          Files.write(file, data);
        }
      }
    }
    assertThat(Path.of(String.valueOf(damaged).replace(".log", ".footer"))).exists();
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      EmbeddedCursor cursor = log.topic("t").cursor("c");
      for (int i = 0; i < 40; i++) {
        assertThat(text(cursor.next())).isEqualTo("r" + i);
      }
      assertThatThrownBy(cursor::next)
          .isInstanceOfSatisfying(
              EmbeddedException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.DAMAGED);
                assertThat(e.nextOffset()).isEqualTo(45);
              });
      cursor.seek(45);
      assertThat(text(cursor.next())).isEqualTo("r45");
    }
  }

  @Test
  void aDeletedTopicIsGoneWithItsCursors() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      topic.appendBatch(batch(0, 3));
      topic.cursor("c").seek(3);
      topic.cursor("c").commit();
      log.deleteTopic("t");
      log.deleteTopic("t");
      assertThatThrownBy(() -> topic.append(bytes("x"))).isInstanceOf(EmbeddedException.class);
      assertThat(log.topic("t").cursor("c").position()).isZero();
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      assertThat(log.topics()).containsExactly("t");
      assertThat(log.topic("t").endOffset()).isZero();
    }
  }

  @Test
  void aClosedLogRefusesInsteadOfWaiting() {
    EmbeddedLog log = EmbeddedLog.open(dir);
    EmbeddedTopic topic = log.topic("t");
    topic.appendBatch(batch(0, 3));
    EmbeddedCursor cursor = topic.cursor("c");
    assertThat(text(cursor.next())).isEqualTo("r0");
    log.close();
    List<ThrowingCallable> calls =
        List.of(
            cursor::commit,
            () -> cursor.next(Saving.AT_LEAST_ONCE),
            () -> topic.append(bytes("x")),
            () -> log.topic("u"),
            () -> log.deleteTopic("t"));
    for (ThrowingCallable call : calls) {
      assertThatThrownBy(call)
          .isInstanceOfSatisfying(
              EmbeddedException.class,
              e -> assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.FAILED))
          .hasMessageContaining("closed");
    }
  }

  @Test
  void manyCursorSavesDoNotGrowTheCatalogForEver() throws IOException {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      topic.appendBatch(batch(0, 1_000));
      EmbeddedCursor cursor = topic.cursor("c".repeat(1_000));
      for (int i = 0; i < 6_000; i++) {
        cursor.seek(i % 1_000);
        var _ = topic.save(cursor.name(), i % 1_000);
      }
      cursor.seek(777);
      cursor.commit();
    }
    for (int life = 0; life < 3; life++) {
      try (EmbeddedLog log = EmbeddedLog.open(dir)) {
        assertThat(log.topic("t").cursor("c".repeat(1_000)).position()).isEqualTo(777);
        assertThat(texts(log.topic("t"))).hasSize(1_000);
      }
    }
    try (Stream<Path> files = Files.list(dir.resolve("segments"))) {
      assertThat(files.count()).isLessThan(20);
    }
  }

  @Test
  void aLargeCatalogIsNotWrittenAgainWithEachSave() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      // It is begun anew after 4 MiB, with all of these.
      for (int i = 0; i < 80; i++) {
        var _ = topic.save("c".repeat(60_000) + i, 0);
      }
      Lane.await(topic.save("c", 0));
      long newest = newestSegment();
      Lane.await(topic.save("c", 1));
      assertThat(newestSegment()).isEqualTo(newest);
    }
  }

  private long newestSegment() {
    return Stream.of(Objects.requireNonNull(dir.resolve("segments/00").toFile().list()))
        .filter(name -> name.endsWith(".log"))
        .mapToLong(name -> Long.parseLong(name.replace(".log", "")))
        .max()
        .orElseThrow();
  }

  @Test
  void namespacesShareNothing() {
    try (EmbeddedLog a = EmbeddedLog.open(dir, "a.b", EmbeddedSettings.DEFAULT);
        EmbeddedLog b = EmbeddedLog.open(dir, "a_b", EmbeddedSettings.DEFAULT)) {
      a.topic("t").append(bytes("a"));
      assertThat(b.topics()).isEmpty();
      assertThat(texts(a.topic("t"))).containsExactly("a");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "..", "a/b", "../x", "ä", "a b"})
  void namesThatAreNoneAreRefused(String name) {
    assertThatThrownBy(() -> EmbeddedLog.open(dir, name, EmbeddedSettings.DEFAULT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must be 1 to 249");
    try (EmbeddedLog log = EmbeddedLog.open(dir.resolve("log"))) {
      assertThatThrownBy(() -> log.topic(name)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void aDirectoryBelongsToOne() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      assertThatThrownBy(() -> EmbeddedLog.open(dir))
          .isInstanceOfSatisfying(
              EmbeddedException.class,
              e -> assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.LOCKED));
      assertThat(log.topics()).isEmpty();
    }
  }

  @Test
  void refusesWhatIsTooLargeOrNothing() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      assertThatThrownBy(() -> topic.appendBatch(List.of()))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> topic.append(new byte[17 << 20]))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("batchBytesMax");
      assertThat(topic.append(new byte[0])).isZero();
      assertThat(topic.read(0, 1, 1).getFirst().value().remaining()).isZero();
    }
  }

  @Test
  void opensQuickly() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      log.topic("t").appendBatch(batch(0, 1_000));
    }
    TreeSet<Long> millis = new TreeSet<>();
    for (int i = 0; i < 5; i++) {
      long began = System.nanoTime();
      try (EmbeddedLog log = EmbeddedLog.open(dir)) {
        millis.add((System.nanoTime() - began) / 1_000_000);
        assertThat(log.topics()).isNotEmpty();
      }
    }
    System.out.println("opening an embedded log took " + millis + " ms");
    // On an idle machine it is less than 200 ms; this one may be busy, so the
    // quickest of five counts, and leniently.
    assertThat(millis.first()).isLessThan(1_500);
  }
}
