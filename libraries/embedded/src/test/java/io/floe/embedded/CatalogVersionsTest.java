package io.floe.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.testsupport.disk.DirectoryContents;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A catalog of a later format version is refused, and no segment is sealed or deleted.
class CatalogVersionsTest {
  private static final SegmentId CATALOG = new SegmentId(1);

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "0002ff, 'has format version 2, this release supports 1'",
    "07, 'has event kind 7, which format version 1 does not define'"
  })
  void refusesAnEventOfALaterVersion(String event, String problem) throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      log.topic("t").append(new byte[] {1});
    }
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      BatchBuilder batch = new BatchBuilder(Compression.NONE, 1 << 10);
      batch.begin(0);
      batch.append(1, null, ByteBuffer.wrap(HexFormat.of().parseHex(event)));
      Lane.await(new Lane(store, CATALOG).append(batch.build(), 1));
    }
    StoreLayout layout = new StoreLayout(dir);
    Map<String, String> before = DirectoryContents.of(layout.segments());

    assertThatThrownBy(() -> EmbeddedLog.open(dir).close())
        .hasMessageStartingWith(layout.log(CATALOG) + ": embedded log catalog " + problem)
        .hasFieldOrPropertyWithValue("reason", EmbeddedException.Reason.FAILED);
    assertThat(DirectoryContents.of(layout.segments())).isEqualTo(before);
  }
}
