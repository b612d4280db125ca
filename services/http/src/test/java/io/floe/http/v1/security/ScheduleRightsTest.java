package io.floe.http.v1.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.producer.OwnProducer;
import io.floe.api.security.AccessDeniedException;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

@Order(ClassOrder.SECURED_NODES)
final class ScheduleRightsTest {
  private static final SecuredCluster CLUSTER = SecuredCluster.shared();
  private static final String RECORD =
      "{\"records\":[{\"value\":\"v\",\"headers\":[{\"key\":\"floe.deliver.after\",\"value\":\"1h\"}]}]}";

  @Test
  void creatingAndEachAppendNeedWriteOnTheTarget() {
    CLUSTER.createTopic("payments");
    String topic =
        "{\"name\":\"payments.later\",\"assignment\":[[2,1]],\"configs\":{\"floe.schedule.target\":\"payments\"}}";
    Client outsider =
        CLUSTER.user(
            "scheduler",
            "create topic payments.later",
            "write topic payments.later",
            "write transactional_id *");
    outsider.send("POST", "/v1/topics", topic).json(403);
    CLUSTER.admin().send("POST", "/v1/topics", topic).json(201);
    outsider.send("POST", "/v1/topics/payments.later/records", RECORD).json(403);

    // What the Kafka and native listeners call.
    LogService leader = CLUSTER.nodes.server(2).api();
    Caller caller = new Caller("User:scheduler", "127.0.0.1", "kafka", "");
    CLUSTER.admin().send("POST", "/v1/topics/payments.later/records", RECORD).json(200);
    PartitionId partition =
        new PartitionId(leader.log().metadata().topic("payments.later").id(), 0);
    ByteBuffer batch = new BatchBuilder(Compression.NONE, 100).append(0, null, null).build();
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    leader
        .log()
        .partition(caller, partition)
        .append(batch, BatchInfo.of(batch, 0), result::complete);
    assertThat(result.join().toString()).contains("NOT_AUTHORIZED", "target");
    assertThatThrownBy(
            () ->
                leader
                    .transactions()
                    .initProducer(
                        caller, "__floe_schedule-" + partition.topic().value() + "-0", 1_000, null)
                    .toCompletableFuture()
                    .join())
        .hasCauseInstanceOf(AccessDeniedException.class);
    assertThat(OwnProducer.isReserved("__floe_replay-" + partition.topic().value() + "-12"))
        .isTrue();
    assertThat(OwnProducer.isReserved("__floe_schedule-orders-0")).isFalse();
    assertThat(OwnProducer.isReserved("__floe_orders")).isFalse();

    CLUSTER.allow("scheduler", "write", "topic", "payments", "*");
    outsider.send("POST", "/v1/topics/payments.later/records", RECORD).json(200);
  }
}
