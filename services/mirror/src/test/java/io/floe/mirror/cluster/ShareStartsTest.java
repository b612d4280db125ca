package io.floe.mirror.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ShareStartsTest {
  @Test
  void aRequestAndItsResponseKeepTheirBytes() {
    List<ShareStarts.Start> starts = List.of(new ShareStarts.Start("jobs", 2, 40));
    String json = "[{\"topic\":\"jobs\",\"index\":2,\"offset\":40}]";
    assertThat(
            new String(
                MirrorCalls.SHARE_STARTS
                    .request()
                    .encode(new ShareStarts("old", 7, "workers", starts, true)),
                UTF_8))
        .isEqualTo(
            "\3{\"mirror\":\"old\",\"version\":7,\"group\":\"workers\",\"starts\":"
                + json
                + ",\"dryRun\":true}");
    assertThat(
            new String(
                MirrorCalls.SHARE_STARTS
                    .response()
                    .encode(new ShareStarts.Response(ShareStarts.Outcome.DONE, "", starts)),
                UTF_8))
        .isEqualTo("{\"outcome\":\"DONE\",\"message\":\"\",\"before\":" + json + "}");
    assertThat(ShareStarts.Outcome.values())
        .extracting(Enum::name)
        .containsExactly("DONE", "HAS_MEMBERS", "REFUSED", "FAILED");
  }
}
