package io.floe.http.v1.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.v1.groups.GroupJson.Summary;
import io.floe.http.v1.groups.GroupList.Share;
import io.floe.model.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupListTest {
  private static final GroupList.Query WORST_FIRST =
      new GroupList.Query("", null, null, GroupOrder.LAG_RECORDS, null, 10);
  private static final List<NodeId> COORDINATORS =
      List.of(new NodeId(1), new NodeId(2), new NodeId(2), new NodeId(3));

  private static Summary group(String id, Long lagRecords) {
    return new Summary(id, "classic", "Empty", 1, 0, 1, lagRecords, null);
  }

  @Test
  void namesTheCoordinatorsOfThePartitionsThatNoAnswerCovers() {
    GroupList.Body page =
        GroupList.merge(WORST_FIRST, COORDINATORS, List.of(new Share(List.of(), 0, Set.of(0, 1))));

    assertThat(page.complete()).isFalse();
    assertThat(page.unavailableCoordinators()).containsExactly(2, 3);
  }

  @Test
  void listsAMovingGroupOnceAndUnknownLagLast() {
    GroupList.Body page =
        GroupList.merge(
            WORST_FIRST,
            COORDINATORS,
            List.of(
                new Share(List.of(group("moving", 5L), group("a", null)), 2, Set.of(0, 1)),
                new Share(List.of(group("moving", 6L), group("b", 0L)), 2, Set.of(1, 2, 3))));

    assertThat(page.complete()).isTrue();
    assertThat(page.items()).extracting(Summary::id).containsExactly("moving", "b", "a");
  }
}
