package io.floe.testsupport.disk;

import java.nio.file.Path;
import java.util.random.RandomGenerator;

/// See [PowerLoss#withDevice].
record SecondDevice(PowerLoss first, Path mount, PowerLoss second) implements PowerLoss {
  @Override
  public PowerLoss ofDevice(Path file) {
    return (file.startsWith(mount) ? second : first).ofDevice(file);
  }

  @Override
  public Fate fateOf(UnsyncedWrite write) {
    return ofDevice(write.path()).fateOf(write);
  }

  @Override
  public int namesKept(int unsynced) {
    return first.namesKept(unsynced);
  }

  @Override
  public RandomGenerator random() {
    return first.random();
  }
}
