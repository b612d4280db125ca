package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Three nodes of a release that were stopped open with all their contents, and take more.
final class StoredStoppedClusterTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @MethodSource(Release.FOR_THIS_SUITE)
  @Tag("full")
  void opensThreeStoppedNodes(Release release) throws Exception {
    new StoredCluster(release.file(RecordRelease.THREE_STOPPED), directory).openThreeNodes();
  }

  @ParameterizedTest
  @MethodSource(Release.ALL)
  void hasTheFixturesThatOnlyTheFullSuiteOpens(Release release) {
    assertThat(release.file(RecordRelease.ONE_NODE)).isNotEmptyFile();
    assertThat(release.file(RecordRelease.THREE_STOPPED)).isNotEmptyFile();
    assertThat(release.file(RecordRelease.THREE_KILLED)).isNotEmptyFile();
  }
}
