package io.floe.consensus.transit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ParcelCoreTest implements ParcelCore.Effects<String> {
  private static final long LINGER = 250;
  private static final long TIMEOUT = 1_000;
  private static final int FULL = 1_000;
  private static final PartitionId A = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  private static final PartitionId B = new PartitionId(new TopicId(new UUID(1, 1)), 1);

  private final List<String> effects = new ArrayList<>();
  private final ParcelCore<String> core =
      new ParcelCore<>(new ParcelLimits(LINGER, TIMEOUT, FULL, 100, 50), TransitRules.SAFE, this);
  private int blocks = 1;

  @Override
  public int pack(String item) {
    return blocks;
  }

  @Override
  public void upload(long parcel) {
    effects.add("upload " + parcel);
  }

  @Override
  public void skipUpload() {
    effects.add("skip");
  }

  @Override
  public void release(String item, Route route) {
    effects.add(item + " " + route);
  }

  @Override
  public void wakeAt(long nanos) {}

  private List<String> take() {
    List<String> taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  private void add(PartitionId partition, String batch, int bytes, long now) {
    assertThat(core.add(partition, batch, bytes, now)).isNull();
  }

  @BeforeEach
  void passTheFirstProbe() {
    assertThat(core.add(A, "before the probe", FULL, 0)).isEqualTo(Route.SLOW);
    core.probePassed();
  }

  @Test
  void uploadsAfterTheLinger() {
    add(A, "a", 100, 0);
    add(B, "b", 50, 200);
    core.tick(LINGER - 1);
    assertThat(take()).isEmpty();

    core.tick(LINGER);
    core.uploaded(1, true);

    assertThat(take()).containsExactly("upload 1", "a STORE", "b STORE");
  }

  @Test
  void sendsDirectlyWhatDoesNotPayForItsBlocks() {
    blocks = 2;
    add(A, "a", 199, 0);
    core.tick(LINGER);

    assertThat(take()).containsExactly("skip", "a SMALL");
  }

  @Test
  void givesABatchThatDoesNotFitANewParcel() {
    add(A, "a", 600, 0);
    add(A, "huge", 5 * FULL, 0);

    assertThat(take()).containsExactly("upload 1", "upload 2");
  }

  @Test
  void releasesInTheOrderOfOpening() {
    add(A, "a", FULL, 0);
    add(A, "b", FULL, 1);
    add(A, "c", FULL, 2);
    take();
    core.uploaded(3, true);
    core.uploaded(2, false);
    core.tick(TIMEOUT - 1);
    assertThat(take()).isEmpty();

    core.tick(TIMEOUT);
    core.uploaded(1, true);

    assertThat(take()).containsExactly("a SLOW", "b FAILED", "c STORE");
  }

  @Test
  void aDirectItemWaitsOnlyForItsOwnPartition() {
    add(A, "a", FULL, 0);
    assertThat(core.pass(B, "other", Route.SMALL)).isEqualTo(Route.SMALL);
    add(B, "b", FULL, 0);
    assertThat(core.pass(A, "behind", Route.SMALL)).isNull();
    take();

    core.uploaded(1, true);
    assertThat(core.pass(A, "before the delivery", Route.SMALL)).isNull();

    assertThat(take()).containsExactly("a STORE", "behind SMALL", "before the delivery SMALL");
    assertThat(List.of(core.delivered(A), core.delivered(A), core.delivered(A)))
        .containsExactly(false, false, true);
    assertThat(core.pass(A, "free", Route.SMALL)).isEqualTo(Route.SMALL);
  }

  @Test
  void releasesEverythingWithoutMemory() {
    add(A, "a", FULL, 0);
    add(A, "b", 1, 0);
    blocks = 0;

    add(A, "c", 1, 0);

    assertThat(take()).containsExactly("upload 1", "skip", "a MEMORY", "b MEMORY", "c MEMORY");
  }

  @Test
  void avoidsTheStoreAfterThreeFailedUploadsInARow() {
    int parcel = 0;
    for (boolean isStored : new boolean[] {false, false, true, false, false, false}) {
      assertThat(core.avoidedFor()).isNull();
      add(A, "a", FULL, 0);
      core.uploaded(++parcel, isStored);
    }

    assertThat(core.add(B, "b", FULL, 0)).isEqualTo(Route.FAILED);
    core.probePassed();
    add(B, "b", FULL, 0);
  }

  @Test
  void oneLateUploadReleasesAllParcels() {
    add(A, "a", FULL, 0);
    add(B, "b", FULL, TIMEOUT - 1);

    core.tick(TIMEOUT);

    assertThat(take()).endsWith("a SLOW", "b SLOW");
    assertThat(core.avoidedFor()).isEqualTo(Route.SLOW);
  }

  @Test
  void slowDownloadsCountAlthoughUploadsSucceed() {
    for (int parcel = 1; parcel <= 3; parcel++) {
      add(A, "a", FULL, 0);
      core.uploaded(parcel, true);
      add(B, "b", FULL - 1, 0);
      if (parcel < 3) {
        core.downloaded(Route.SLOW);
      }
    }
    take();

    core.downloaded(Route.SLOW);

    assertThat(core.avoidedFor()).isEqualTo(Route.SLOW);
    assertThat(take()).endsWith("b SLOW");
  }

  @Test
  void aStoppingNodeHoldsNothingBack() {
    add(A, "a", 500, 0);

    core.stop();

    assertThat(take()).containsExactly("skip", "a SMALL");
    assertThat(core.add(B, "b", FULL, 0)).isEqualTo(Route.SMALL);
  }
}
