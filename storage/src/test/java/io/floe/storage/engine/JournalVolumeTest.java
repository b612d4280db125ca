package io.floe.storage.engine;

import static io.floe.storage.engine.TestDisks.assertWhole;
import static io.floe.storage.engine.TestDisks.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.format.JournalLink;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.inspect.SegmentInspection;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.DirectoryContents;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.PowerLoss;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Moves of the journal between volumes, and the journals that a store refuses.
class JournalVolumeTest {
  /// Nothing is flushed before the store closes, and the links change only then.
  private static final StoreTuning TUNING = new StoreTuning(128 << 10, 3_600_000_000_000L, 16);

  @TempDir(factory = MemoryDirectory.class)
  Path root;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private StoreSettings settings(String store) {
    return new TestDisks(root).settings(store);
  }

  private SegmentStore open(@Nullable String journals) throws StoreException {
    return open("data", journals);
  }

  private SegmentStore open(String store, @Nullable String journals) throws StoreException {
    return open(store, journals, TUNING, () -> FileChannelIo.create(16));
  }

  private SegmentStore open(
      String store, @Nullable String journals, StoreTuning tuning, SegmentStores.IoFactory io)
      throws StoreException {
    return SegmentStores.open(
        settings(store), tuning, io, journals == null ? null : root.resolve(journals));
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(16), root.resolve("attic"), 1);
  }

  /// Leaves acknowledged records that only the journal has. Returns the journal's directory.
  private Path crashAfterWriting(@Nullable String journals, long segment) throws Exception {
    FaultyIo io = faulty();
    Path journal;
    try (SegmentStore store = open("data", journals, TUNING, () -> io)) {
      journal = store.journalDirectory();
      write(store, segment);
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.everythingUnsynced());
    return journal;
  }

  private static void assertIntact(SegmentStore store, long... segments) throws Exception {
    assertThat(store.recovered()).hasSize(segments.length);
    for (RecoveredSegment found : store.recovered()) {
      assertThat(found.damaged()).isEmpty();
      assertThat(found.inDoubt().isEmpty()).isTrue();
    }
    for (long segment : segments) {
      assertWhole(store, segment);
    }
  }

  private void assertRefused(ThrowingCallable opening, String... words) throws IOException {
    Map<String, String> before = DirectoryContents.of(root);
    assertThatThrownBy(opening).isInstanceOf(StoreException.class).hasMessageContainingAll(words);
    assertThat(DirectoryContents.of(root)).isEqualTo(before);
  }

  private void copy(String from, String to) throws IOException {
    Path source = root.resolve(from);
    for (Path file : DirectoryContents.files(source)) {
      Path target = root.resolve(to).resolve(source.relativize(file));
      Files.createDirectories(target.getParent());
      Files.copy(file, target);
    }
  }

  private void delete(String directory) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve(directory))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private void restore(String copy, String directory) throws IOException {
    delete(directory);
    copy(copy, directory);
  }

  private List<Path> journals() {
    return DirectoryContents.files(root).stream()
        .filter(file -> file.endsWith("tail-0.journal"))
        .map(Path::getParent)
        .toList();
  }

  private int metaVersion() throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(root.resolve("data/store.meta"))).getShort(4);
  }

  /// Cuts the power before the n-th rename, deletion or sync of a directory.
  private static StorageIo cutBefore(int step, FaultyIo io) {
    AtomicInteger left = new AtomicInteger(step);
    return new ForwardingIo(io) {
      private void count() {
        if (left.getAndDecrement() == 0) {
          io.cutPower();
        }
      }

      @Override
      public void rename(Path from, Path to) throws IOException {
        count();
        super.rename(from, to);
      }

      @Override
      public void delete(Path path) throws IOException {
        count();
        super.delete(path);
      }

      @Override
      public void syncDirectory(Path directory) throws IOException {
        count();
        super.syncDirectory(directory);
      }
    };
  }

  /// After the interruption, the operator keeps the new setting or returns to the old one.
  @ParameterizedTest
  @CsvSource({",a", "a,", "a,b"})
  void aMoveThatIsInterruptedAtAnyStepLosesNothing(@Nullable String from, @Nullable String to)
      throws Exception {
    Path parent = root;
    boolean isInterrupted = true;
    int step = 0;
    for (; isInterrupted; step++) {
      for (int variant = 0; variant < 3; variant++) {
        root = Files.createDirectory(parent.resolve("trial"));
        crashAfterWriting(from, 1);
        FaultyIo io = faulty();
        StorageIo cut = cutBefore(step, io);
        try {
          open("data", to, TUNING, () -> cut).close();
          isInterrupted = false;
        } catch (StoreException e) {
          assertThat(e).hasMessageContaining("the power is off");
        }
        PowerLoss nothing = PowerLoss.only(PowerLoss.Fate.KEPT, _ -> true);
        io.applyPowerLoss(
            switch (variant) {
              case 0 -> PowerLoss.everythingUnsynced();
              case 1 -> nothing;
              // Names need not become durable in order.
              default ->
                  nothing.withDevice(
                      root.resolve("data/tail-0.journal"), PowerLoss.everythingUnsynced());
            });
        boolean isUndone = (step + variant) % 2 == 0;

        try (SegmentStore store = open(isUndone ? from : to)) {
          assertIntact(store, 1);
          if (!isUndone) {
            assertThat(journals()).as("step %d", step).containsExactly(store.journalDirectory());
          }
        }
        delete("");
      }
    }
    assertThat(step).isGreaterThan(8);
  }

  @ParameterizedTest
  @CsvSource({"ENDS, 1", "WRITE_AHEAD, 2"})
  void earlierReleasesCanOpenTheStoreOnlyWhileItHasItsJournal(JournalFormat format, int version)
      throws Exception {
    try (SegmentStore store =
        open("data", "a", TUNING.withFormat(JournalFormat.ENDS), () -> FileChannelIo.create(16))) {
      store.raiseJournalFormat(format).toCompletableFuture().join();
    }
    assertThat(metaVersion()).isEqualTo(4);

    open("data", null, TUNING.withFormat(format), () -> FileChannelIo.create(16)).close();
    assertThat(metaVersion()).isEqualTo(version);
    assertThat(root.resolve("data/journal.link")).doesNotExist();
    assertThat(root.resolve("a")).isEmptyDirectory();
  }

  @Test
  void refusesAVolumeThatIsEmptyOrNotMountedWhateverTheSettingSays() throws Exception {
    Path journal = crashAfterWriting("a", 1);
    Files.move(root.resolve("a"), root.resolve("unmounted"));
    for (String journals : new String[] {"a", "b", null}) {
      assertRefused(() -> open(journals), "is missing", journal.toString(), "floe cluster recover");
    }
    assertRefused(() -> SegmentStores.open(settings("data")), "is missing");
    assertRefused(() -> SegmentStores.openRecorded(settings("data")), "is missing");
    assertThat(root.resolve("a")).doesNotExist();

    try (SegmentStore store = open("unmounted")) {
      assertIntact(store, 1);
    }
    try (SegmentStore store = SegmentStores.open(settings("data"))) {
      assertThat(store.journalDirectory()).startsWith(root.resolve("unmounted"));
    }
  }

  @Test
  void refusesAJournalThatLacksAFile() throws Exception {
    Files.delete(crashAfterWriting("a", 1).resolve("tail-1.journal"));
    assertRefused(() -> open("a"), "is missing", "tail-1.journal");
  }

  @ParameterizedTest
  @CsvSource({"a, false", "a, true", "data, false", "data, true"})
  void refusesAnOlderCopyOfEitherSide(String side, boolean isFromTheLastRun) throws Exception {
    Path journal = crashAfterWriting("a", 1);
    if (isFromTheLastRun) {
      try (SegmentStore store = open("a")) {
        copy(side, "snapshot");
        write(store, 2);
      }
    } else {
      copy(side, "snapshot");
      crashAfterWriting("a", 2);
    }
    restore("snapshot", side);

    Path older = side.equals("a") ? journal : root.resolve("data");
    assertRefused(() -> open("a"), older + " is older than");
    assertRefused(() -> open(null), older + " is older than");
  }

  @Test
  void aRunningStoreOutdatesASnapshotOfItsJournal() throws Exception {
    FaultyIo io = faulty();
    open("a").close();
    Path link;
    byte[] snapshot;
    try (SegmentStore store = open("data", "a", new StoreTuning(128 << 10, 1, 16), () -> io)) {
      link = StoreLayout.linkIn(store.journalDirectory());
      // FaultyIo does not rename atomically.
      snapshot = Waits.await().ignoreExceptions().until(() -> Files.readAllBytes(link), _ -> true);
      long number = JournalLink.decode(snapshot, link).number();
      Path other = root.resolve("data/journal.link");
      Waits.await()
          .ignoreExceptions()
          .until(() -> JournalLink.decode(Files.readAllBytes(other), other).number() > number + 3);
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.everythingUnsynced());
    Files.write(link, snapshot);

    assertRefused(() -> open("a"), link.getParent() + " is older than");
  }

  @Test
  void doesNotOverwriteTheCurrentJournalWithThatOfAnOlderDataDirectory() throws Exception {
    open(null).close();
    copy("data", "snapshot");
    crashAfterWriting("a", 1);
    restore("snapshot", "data");

    assertRefused(() -> open("a"), "from another time");
  }

  @Test
  void refusesTheVolumeOrTheJournalOfAnotherNode() throws Exception {
    Path own = crashAfterWriting("a", 1);
    Path other;
    try (SegmentStore store = open("other", "b")) {
      other = store.journalDirectory();
    }
    assertRefused(() -> open("b"), other + " belongs to another node");
    assertRefused(() -> open("new", "b"), other + " belongs to another node");

    restore(root.relativize(other).toString(), root.relativize(own).toString());
    assertRefused(() -> open(null), "is the journal of another node");
  }

  @Test
  void refusesAFileInPlaceOfTheDirectory() throws Exception {
    Files.createFile(root.resolve("a"));
    assertRefused(() -> open("a"), "floe.store.journal-dir", "not a directory");
  }

  @Test
  void refusesALinkOfALaterVersion() throws Exception {
    Path link = StoreLayout.linkIn(crashAfterWriting("a", 1));
    StoreVersionsTest.setVersion(link, 2);
    assertRefused(() -> open("a"), "journal link has format version 2");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacesADamagedLink(boolean isOfStore) throws Exception {
    Path journal = crashAfterWriting("a", 1);
    Files.write(StoreLayout.linkIn(isOfStore ? root.resolve("data") : journal), new byte[3]);
    try (SegmentStore store = open("a")) {
      assertIntact(store, 1);
    }
    assertThat(JournalSearch.isPaired(root.resolve("data"), journal)).isTrue();
  }

  @Test
  void anotherNameOfTheSameDirectoryIsNoMove() throws Exception {
    crashAfterWriting("a", 1);
    Files.createSymbolicLink(root.resolve("alias"), root.resolve("a"));
    for (String journals : List.of("alias", "a/", "alias/../a")) {
      try (SegmentStore store = open(journals)) {
        assertIntact(store, 1);
      }
    }
  }

  @Test
  void aCopyOfTheDataDirectoryLeavesTheJournalToTheOriginal() throws Exception {
    crashAfterWriting("a", 1);
    copy("data", "copy");
    assertRefused(() -> open("copy", null), "is a copy of");
    assertRefused(() -> open("copy", "b"), "is a copy of");
    assertRefused(() -> SegmentStores.openRecorded(settings("copy")), "is a copy of");

    copy("a", "b");
    try (SegmentStore copy = open("copy", "b");
        SegmentStore original = open("a")) {
      assertIntact(copy, 1);
      assertIntact(original, 1);
      copy("data", "second copy");
      assertThatThrownBy(() -> open("second copy", "a")).hasMessageContaining("is in use");
    }
  }

  @Test
  void aMoveToAFullVolumeChangesNothing() throws Exception {
    Path journal = crashAfterWriting(null, 1);
    FaultyIo io = faulty();
    io.limitSpace(200 << 10);
    assertThatThrownBy(() -> open("data", "a", TUNING, () -> io))
        .hasMessageContainingAll("the journal stays in " + journal, "make room");
    assertThat(journals()).containsExactly(journal);
    try (SegmentStore store = open(null)) {
      assertIntact(store, 1);
    }
  }

  @Test
  void aLostJournalIsRebuiltFromTheDataFilesOnlyOnRequest() throws Exception {
    try (SegmentStore store = open("a")) {
      write(store, 1);
    }
    crashAfterWriting("a", 2);
    delete("a");
    assertThat(SegmentStores.hasLostJournal(root.resolve("data"))).isFalse();
    Files.delete(root.resolve("data/journal.link"));
    assertThat(SegmentStores.hasLostJournal(root.resolve("data"))).isTrue();

    try (SegmentStore store = SegmentStores.openRecorded(settings("data"))) {
      assertWhole(store, 1);
    }
    assertRefused(() -> open(null), "counts as lost");
    assertRefused(() -> SegmentStores.open(settings("data")), "counts as lost");
    assertThat(metaVersion()).isEqualTo(4);

    SegmentStores.openAcceptingLoss(settings("data")).close();
    try (SegmentStore store = open("a")) {
      assertThat(store.recovered())
          .extracting(RecoveredSegment::endOffset)
          .containsExactly(TestDisks.END, TestLog.spec(2).baseOffset());
      assertThat(store.recovered().getFirst().damaged()).isEmpty();
      assertWhole(store, 1);
    }
  }

  @Test
  void aRebuildReportsTheValidBatchesThatItDropsBehindDamage() throws Exception {
    try (SegmentStore store = open("a")) {
      write(store, 1);
    }
    delete("a");
    Files.delete(root.resolve("data/journal.link"));
    Path log = new StoreLayout(root.resolve("data")).log(new SegmentId(1));
    byte[] bytes = Files.readAllBytes(log);
    bytes[BatchHeader.SIZE_BYTES] ^= 1;
    Files.write(log, bytes);
    TestLogging.forget();

    SegmentStores.openAcceptingLoss(settings("data")).close();

    assertThat(TestLogging.logged())
        .contains("without 2 valid batches up to offset " + TestDisks.END);
  }

  @Test
  void inspectionReadsTheJournalAndSaysWhenItIsOutdated() throws Exception {
    open("a").close();
    copy("a", "snapshot");
    crashAfterWriting("a", 1);
    Path log = new StoreLayout(root.resolve("data")).log(new SegmentId(1));
    SegmentInspection.Report report = new SegmentInspection().inspect(log, (_, _) -> {});
    assertThat(report.isSound()).isTrue();
    assertThat(report.batches()).isEqualTo(3);

    restore("snapshot", "a");
    assertThat(new SegmentInspection().inspect(log, (_, _) -> {}).problems())
        .anyMatch(problem -> problem.contains("is older than"));
  }

  @Test
  void eachDirectoryHasItsOwnJournalUntilItIsEmptied() throws Exception {
    TestDisks disks = new TestDisks(root);
    disks.journals = root.resolve("wal");
    try (SegmentStore store = disks.open("a", "b")) {
      TestDisks.writeSealed(store, 4);
      assertThat(disks.on(store, "b")).isNotEmpty();
    }
    List<Path> journals = journals();
    assertThat(journals).hasSize(2).allMatch(journal -> journal.startsWith(root.resolve("wal")));

    swap(journals.getFirst(), journals.getLast());
    assertRefused(() -> disks.open("a", "b"), "is the journal of another directory");
    swap(journals.getFirst(), journals.getLast());
    for (Path journal : journals) {
      Files.move(journal, root.resolve("away"));
      assertRefused(() -> disks.open("a", "b"), "is missing");
      Files.move(root.resolve("away"), journal);
    }

    try (SegmentStore store = disks.open("a")) {
      Waits.await().until(() -> store.disks().size() == 1);
    }
    assertThat(journals()).hasSize(2).contains(root.resolve("b"));
    try (SegmentStore store = disks.open("a", "b")) {
      for (long id = 1; id <= 4; id++) {
        assertWhole(store, id);
      }
    }
  }

  private void swap(Path one, Path other) throws IOException {
    Path aside = Files.move(one, root.resolve("aside"));
    Files.move(other, one);
    Files.move(aside, other);
  }
}
