package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.TopicNames;
import io.floe.testsupport.log.MemoryPartition;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What clients hear while a coordinator is not ready: errors that they wait out. Any other would
/// end a consumer, or cost a member its place.
final class CoordinatorNotReadyTest {
  private GatewayFixture fixture;
  private RawClient client;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start("", "partitions = 1");
    client = new RawClient(fixture.port());
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    fixture.close();
  }

  private Errors join() throws Exception {
    JoinGroupResponseData answer = client.call(ApiKeys.JOIN_GROUP, 9, GroupBodies.join("g", ""));
    return Errors.forCode(answer.errorCode());
  }

  private Errors find() throws Exception {
    FindCoordinatorResponseData answer =
        client.call(ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorRequestData().setKey("g"));
    return Errors.forCode(answer.errorCode());
  }

  @Test
  void saysThatThereIsNoneYet() throws Exception {
    assertThat(join()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    assertThat(find()).as("the question makes it").isEqualTo(Errors.NONE);
    fixture.log.down(GatewayLog.NODE);
    assertThat(find()).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
  }

  @Test
  void saysThatItStillLoads() throws Exception {
    fixture.log.serve(false);
    fixture.groups.ensureTopic().get(60, TimeUnit.SECONDS);
    // A load waits until nothing of an earlier tenure is on its way.
    MemoryPartition partition = fixture.log.memory(TopicNames.GROUP_OFFSETS, 0);
    partition.holdCommits();
    ByteBuffer batch = RawClient.batchAt(1, 1).buffer();
    partition.append(batch, BatchInfo.of(batch, 0), _ -> {});
    fixture.log.serve(true);
    // Whatever changes the metadata: the node looks what it writes.
    fixture.log.create("t", 1, Map.of());

    assertThat(heardBefore(Errors.COORDINATOR_LOAD_IN_PROGRESS))
        .isSubsetOf(Errors.COORDINATOR_NOT_AVAILABLE, Errors.NOT_COORDINATOR);
    partition.commitHeld();
    // Now it takes members.
    assertThat(heardBefore(Errors.MEMBER_ID_REQUIRED))
        .isSubsetOf(Errors.COORDINATOR_LOAD_IN_PROGRESS);
  }

  /// Older consumers end when they ask for offsets and hear "not available".
  @Test
  void saysWhileItStopsThatAnotherNodeHasTheOffsets() throws Exception {
    assertThat(find()).isEqualTo(Errors.NONE);
    heardBefore(Errors.MEMBER_ID_REQUIRED);
    fixture.groups.close();
    OffsetFetchResponseData answer =
        client.call(
            ApiKeys.OFFSET_FETCH, 7, GroupBodies.request(ApiKeys.OFFSET_FETCH, 7, Uuid.ZERO_UUID));
    assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.NOT_COORDINATOR);
  }

  /// Asks until this is the answer.
  private Set<Errors> heardBefore(Errors last) throws Exception {
    Set<Errors> heard = EnumSet.noneOf(Errors.class);
    for (Errors answer = join(); answer != last; answer = join()) {
      heard.add(answer);
      Thread.sleep(10);
    }
    return heard;
  }
}
