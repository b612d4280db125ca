package io.floe.mirror.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShareStartsTest {
  @Test
  void aRequestAndItsResponseKeepTheirBytes() throws IOException {
    List<ShareStarts.Start> starts = List.of(new ShareStarts.Start("jobs", 2, 40));
    String json = "[{\"topic\":\"jobs\",\"index\":2,\"offset\":40}]";
    assertThat(
            UTF_8
                .decode(LocalCluster.encode(new ShareStarts("old", 7, "workers", starts, true)))
                .toString())
        .isEqualTo(
            "\3{\"mirror\":\"old\",\"version\":7,\"group\":\"workers\",\"starts\":"
                + json
                + ",\"dryRun\":true}");
    assertThat(
            UTF_8
                .decode(
                    LocalCluster.encode(
                        new ShareStarts.Response(ShareStarts.Outcome.DONE, "", starts)))
                .toString())
        .isEqualTo("{\"outcome\":\"DONE\",\"message\":\"\",\"before\":" + json + "}");
    assertThat(ShareStarts.Outcome.values())
        .extracting(Enum::name)
        .containsExactly("DONE", "HAS_MEMBERS", "REFUSED", "FAILED");
  }
}
