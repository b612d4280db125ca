package io.floe.storage.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.objects.ObjectStoreException.Kind;
import io.floe.testsupport.Waits;
import io.floe.testsupport.objects.ObjectStoreContract;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest extends ObjectStoreContract {
  @TempDir Path directory;

  @Override
  protected ObjectStore store() {
    return new DirectoryObjectStore(directory);
  }

  /// The store uses the JDK's file channels directly, so the flight recorder observes its syncs.
  @Test
  void syncsAnObjectBeforeItsRenameAndThenItsDirectories(@TempDir Path scratch) throws Exception {
    Path events = scratch.resolve("syncs.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      store().put("a/b/c", ObjectBody.of(BYTES));
      recording.dump(events);
    }

    List<Path> synced =
        RecordingFile.readAllEvents(events).stream()
            .sorted(Comparator.comparing(RecordedEvent::getStartTime))
            .map(event -> Path.of(event.getString("path")))
            .filter(path -> path.startsWith(directory))
            .toList();
    assertThat(synced.getFirst()).hasParentRaw(directory.resolve(DirectoryObjectStore.UPLOADS));
    assertThat(synced.subList(1, synced.size()))
        .containsExactlyInAnyOrder(directory.resolve("a/b"), directory.resolve("a"), directory);
  }

  @Test
  void takesNoMissingDirectoryForAnEmptyStore() {
    ObjectStore store = new DirectoryObjectStore(directory.resolve("absent"));
    String message = "absent is not a directory";

    assertFails(Kind.MISCONFIGURED, message, () -> store.put("a/b", ObjectBody.of(BYTES)));
    assertFails(Kind.MISCONFIGURED, message, () -> get(store, "a/b", 0, 1));
    assertFails(Kind.MISCONFIGURED, message, () -> keys(store, "a/"));
    assertFails(Kind.MISCONFIGURED, message, () -> store.delete("a/b"));
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void keepsALinkedDirectoryWhenItDeletesAnObjectInIt(@TempDir Path volume) throws Exception {
    Files.createSymbolicLink(directory.resolve("a"), volume);
    store().put("a/1", ObjectBody.of(BYTES));
    store().put("a/2", ObjectBody.of(BYTES));

    store().delete("a/1");

    assertThat(keys(store(), "")).containsExactly("a/2");
  }

  @Test
  void leavesNoEmptyDirectoryAndNoAbandonedUpload() throws Exception {
    Path uploads = Files.createDirectory(directory.resolve(DirectoryObjectStore.UPLOADS));
    Path running = Files.write(uploads.resolve("running"), BYTES);
    Path abandoned = Files.write(uploads.resolve("abandoned"), BYTES);
    Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));

    store().put("a/b/c", ObjectBody.of(BYTES));
    store().delete("a/b/c");

    assertThat(directory.resolve("a")).doesNotExist();
    assertThat(uploads.toFile().listFiles()).containsExactly(running.toFile());
    assertThat(keys(store(), "")).isEmpty();
  }

  /// Opening a named pipe without a writer blocks as a lost NFS server does.
  @Test
  void givesUpOnAFileSystemThatHangs() throws Exception {
    Path pipe = directory.resolve("a");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    ObjectStore store = new DirectoryObjectStore(directory, Duration.ofMillis(50));

    assertFails(
        Kind.UNAVAILABLE, "cannot read " + pipe + ": no response", () -> get(store, "a", 0, 1));

    Files.newOutputStream(pipe).close();
  }

  @Test
  void givesUpOnAPutThatHangs() {
    CompletableFuture<InputStream> content = new CompletableFuture<>();
    ObjectBody body = new ObjectBody(BYTES.length, ObjectBody.of(BYTES).md5(), content::join);
    ObjectStore store = new DirectoryObjectStore(directory, Duration.ofMillis(50));

    assertFails(Kind.UNAVAILABLE, "no response", () -> store.put("a/b", body));

    Waits.await().until(() -> content.getNumberOfDependents() > 0);
    content.completeExceptionally(new IOException("the test is over"));
  }

  @Test
  void theProbeLeavesNoFileAndNoDirectory() throws Exception {
    Path old = Files.write(directory.resolve("old"), BYTES);
    Files.setLastModifiedTime(old, FileTime.fromMillis(0));

    StoreProbe.run(store());

    assertThat(directory.toFile().list()).containsExactly("old");
  }
}
