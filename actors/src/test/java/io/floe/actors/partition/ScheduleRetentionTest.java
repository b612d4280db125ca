package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.api.log.ScheduleStatus;
import io.floe.storage.SegmentReads;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

final class ScheduleRetentionTest {
  private static final ActorTestKit KIT = TestKits.withManualTime();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void keepsExpiredRecordsUntilTheSchedulerReportsThemFinished() {
    PartitionRig rig = PartitionRig.ofScheduleTopic(KIT, 1);
    PartitionDirectory directory = new PartitionDirectory();
    directory.put(rig.served);
    RetentionCheck check = new RetentionCheck(rig.shared, directory);
    rig.store.summary = new SegmentReads.Summary(1, 1, 1);
    assertThat(check.at(rig.metadata())).isEmpty();
    directory.schedules().put(rig.id, holding(4));
    assertThat(check.at(rig.metadata())).isEmpty();
    directory.schedules().put(rig.id, holding(5));
    assertThat(check.at(rig.metadata()))
        .singleElement()
        .satisfies(step -> assertThat(step.trim().logStartOffset()).isEqualTo(5));
  }

  private static ScheduleStatus holding(long offset) {
    return new ScheduleStatus(
        ScheduleStatus.State.RUNNING, null, 0, 1, true, List.of(), 0, offset, 0, 0, 0);
  }
}
