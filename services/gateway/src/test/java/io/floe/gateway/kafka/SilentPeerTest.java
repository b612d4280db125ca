package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.RawClient.batch;
import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests that wait for a peer, on a listener with one read thread.
final class SilentPeerTest {
  private static final int WAITING = 4;

  private GatewayFixture fixture;
  private Uuid remote;
  private Uuid local;
  private CompletableFuture<Boolean> peer;
  private final List<RawClient> clients = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start("read-threads = 1");
    remote = topic("remote");
    local = topic("local");
    peer = fixture.log.memory("remote", 0).waitForPeer();
  }

  @AfterEach
  void stop() throws Exception {
    peer.complete(true);
    for (RawClient client : clients) {
      client.close();
    }
    fixture.close();
  }

  private Uuid topic(String name) throws Exception {
    Uuid id = Topology.uuid(fixture.log.create(name, 1, Map.of()).id());
    connect().call(ApiKeys.PRODUCE, 13, Requests.produce(name, id, -1, batch(name)));
    return id;
  }

  private RawClient connect() throws Exception {
    RawClient client = new RawClient(fixture.port());
    clients.add(client);
    return client;
  }

  /// A fetch of the local topic, then the remote one.
  private FetchRequestData mixedFetch() {
    FetchRequestData request = Requests.fetch("local", local, 0);
    request.topics().addAll(Requests.fetch("remote", remote, 0).topics());
    return request;
  }

  private List<RawClient> sendAndAwaitPeer(ApiKeys api, int version, ApiMessage request)
      throws Exception {
    List<RawClient> waiting = new ArrayList<>();
    for (int i = 0; i < WAITING; i++) {
      waiting.add(connect());
      waiting.getLast().send(api, version, request);
    }
    eventually(() -> peer.getNumberOfDependents() == WAITING);
    return waiting;
  }

  private static List<String> values(FetchResponseData response) {
    List<String> values = new ArrayList<>();
    for (var topic : response.responses()) {
      ((MemoryRecords) topic.partitions().getFirst().records())
          .records()
          .forEach(record -> values.add(Utils.utf8(record.value())));
    }
    return values;
  }

  private void assertServesLocalFetch() throws Exception {
    assertThat(values(connect().call(ApiKeys.FETCH, 17, Requests.fetch("local", local, 0))))
        .containsExactly("local");
  }

  @Test
  void servesALocalFetchWhileFetchesWait() throws Exception {
    List<RawClient> waiting = sendAndAwaitPeer(ApiKeys.FETCH, 17, mixedFetch());
    assertServesLocalFetch();
    peer.complete(true);
    for (RawClient client : waiting) {
      assertThat(values((FetchResponseData) client.receive().data()))
          .containsExactly("local", "remote");
    }
    eventually(() -> fixture.log.openSlices() == 0);
  }

  @Test
  void servesALocalFetchWhileOffsetLookupsWait() throws Exception {
    List<RawClient> waiting =
        sendAndAwaitPeer(ApiKeys.LIST_OFFSETS, 11, Requests.listOffsets("remote", 0));
    assertServesLocalFetch();
    peer.complete(true);
    for (RawClient client : waiting) {
      ListOffsetsResponseData response = (ListOffsetsResponseData) client.receive().data();
      assertThat(response.topics().getFirst().partitions().getFirst().timestamp()).isEqualTo(100);
    }
  }

  @Test
  void releasesEarlierSlicesWhenALateReadFails() throws Exception {
    List<RawClient> waiting = sendAndAwaitPeer(ApiKeys.FETCH, 17, mixedFetch());
    assertThat(fixture.log.openSlices()).isEqualTo(WAITING);
    peer.completeExceptionally(new IllegalStateException("injected"));
    for (RawClient client : waiting) {
      assertThat(client.receive().errorCounts()).containsKey(Errors.UNKNOWN_SERVER_ERROR);
    }
    eventually(() -> fixture.log.openSlices() == 0);
  }
}
