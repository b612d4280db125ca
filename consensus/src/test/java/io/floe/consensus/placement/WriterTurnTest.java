package io.floe.consensus.placement;

import static io.floe.consensus.placement.PlacementCluster.node;
import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.model.PartitionId;
import org.junit.jupiter.api.Test;

class WriterTurnTest {
  private static final PartitionId P = partition(1, 0);

  private static PlacementCluster cluster(int nodes) {
    PlacementCluster cluster = PlacementCluster.of(nodes);
    cluster.topic(1, 1, 3);
    return cluster;
  }

  @Test
  void goesRoundInTheOrderOfIds() {
    PlacementCluster cluster = cluster(3);
    assertThat(WriterTurn.after(cluster.livenessView(), P, node(0))).isEqualTo(node(1));
    assertThat(WriterTurn.after(cluster.livenessView(), P, node(1))).isEqualTo(node(2));
    assertThat(WriterTurn.after(cluster.livenessView(), P, node(2))).isEqualTo(node(0));
  }

  @Test
  void leavesOutWhoIsDownOrDrains() {
    PlacementCluster cluster = cluster(5);
    cluster.stop(1);
    assertThat(WriterTurn.after(cluster.livenessView(), P, node(0))).isEqualTo(node(2));
    cluster.apply(new SetDraining(node(2), true));
    assertThat(WriterTurn.after(cluster.livenessView(), P, node(0))).isEqualTo(node(3));
  }

  @Test
  void nobodyElseMeansTheWriterGoesOn() {
    PlacementCluster cluster = cluster(1);
    assertThat(WriterTurn.after(cluster.livenessView(), P, node(0))).isNull();
  }

  @Test
  void tooFewForAnAckQuorumMeansNobody() {
    PlacementCluster cluster = cluster(3);
    cluster.stop(1);
    cluster.stop(2);
    assertThat(WriterTurn.after(cluster.livenessView(), P, node(0))).isNull();
  }
}
