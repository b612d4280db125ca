package io.floe.gateway.walrus;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterView;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The details of serde_json's output that `WalrusProtocolTest` does not reach.
final class WalrusJsonTest {
  private static final NodeId NODE = new NodeId(7);
  private static final StoreIncarnation STORE = new StoreIncarnation(1);

  @Test
  void writesEmptyArraysAndObjectsWithoutSpace() {
    String json =
        MetricsReply.of(NODE, new ClusterView(null, 0, 0, List.of()), MetadataState.EMPTY);

    assertThat(json)
        .contains("\"current_leader\": null,\n")
        .endsWith(
            """
                  "configs": [
                    []
                  ],
                  "nodes": {}
                }
              },
              "heartbeat": null,
              "replication": null
            }\
            """);
  }

  @Test
  void escapesOnlyQuotesBackslashesAndControlCharacters() {
    String kept = "/\u007f\u0085\u2028é😀\ud800";
    MetadataState.Draft metadata = MetadataState.EMPTY.draft();
    metadata.putNode(
        new NodeRecord(
            NODE,
            STORE,
            new ProcessIncarnation(1),
            "host",
            1,
            null,
            "\"\\\n\r\t\b\f\0\u001b" + kept,
            2,
            false));
    ClusterView view =
        new ClusterView(NODE, 1, 1, List.of(new ClusterView.Member(NODE, STORE, true, 1)));

    assertThat(MetricsReply.of(NODE, view, metadata.done()))
        .contains("\"addr\": \"\\\"\\\\\\n\\r\\t\\b\\f\\u0000\\u001b" + kept + ":2\"\n");
  }

  @Test
  void writesEveryCounter() {
    Counters counters = new Counters();
    counters.putBytes.add(Long.MAX_VALUE);

    assertThat(counters.json())
        .isEqualTo(
            """
            {
              "connections": 0,
              "connections_refused": 0,
              "puts": 0,
              "put_bytes": 9223372036854775807,
              "gets": 0,
              "gets_empty": 0,
              "gets_not_received": 0,
              "errors": 0,
              "bad_frames": 0
            }\
            """);
  }
}
