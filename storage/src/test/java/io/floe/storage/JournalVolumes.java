package io.floe.storage;

import io.floe.testsupport.disk.PowerLoss;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Where the journal of a random history is. It begins on a volume of its own, and some openings
/// move it to another one or back to the segments.
public final class JournalVolumes {
  private final @Nullable Path root;
  private final Random random;
  private int place;

  /// @param root has the volumes; null to keep the journal with the segments
  public JournalVolumes(@Nullable Path root, long seed) {
    this.root = root;
    this.random = new Random(~seed);
  }

  /// The setting for the next opening.
  public @Nullable Path next() {
    if (root == null) {
      return null;
    }
    if (random.nextInt(3) == 0) {
      place = random.nextInt(3);
    }
    return place == 2 ? null : volume(root, place);
  }

  private static Path volume(Path root, int number) {
    return root.resolve("volume" + number);
  }

  /// Each device draws its own loss, or loses nothing.
  public PowerLoss loss(Supplier<PowerLoss> draw) {
    if (root == null) {
      return draw.get();
    }
    Supplier<PowerLoss> ofDevice =
        () -> random.nextInt(4) == 0 ? PowerLoss.only(PowerLoss.Fate.KEPT, _ -> true) : draw.get();
    return ofDevice
        .get()
        .withDevice(volume(root, 0), ofDevice.get())
        .withDevice(volume(root, 1), ofDevice.get());
  }
}
