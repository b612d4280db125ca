package io.floe.compatibility;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Three nodes of a release that were killed open with all their contents, and take more.
final class StoredKilledClusterTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @MethodSource(Release.FOR_THIS_SUITE)
  void opensThreeKilledNodes(Release release) throws Exception {
    new StoredCluster(release.file(RecordRelease.THREE_KILLED), directory).openThreeNodes();
  }
}
