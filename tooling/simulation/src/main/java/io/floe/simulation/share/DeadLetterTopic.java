package io.floe.simulation.share;

import io.floe.model.share.DeadLetter;
import io.floe.simulation.World;
import java.util.List;
import java.util.function.Consumer;

/// The group's dead-letter topic, which may be missing or unavailable for a while.
final class DeadLetterTopic {
  private final World<ShareCase> world;
  private final Network network;
  private final ShareChecks checks;
  private long missingUntilMillis;

  DeadLetterTopic(World<ShareCase> world, Network network, ShareChecks checks) {
    this.world = world;
    this.network = network;
    this.checks = checks;
  }

  void disappear() {
    missingUntilMillis = network.nowMillis() + world.below(1_500);
  }

  /// Appends some of the letters, and responds with those.
  void append(int stateEpoch, List<DeadLetter> letters, Consumer<List<DeadLetter>> respond) {
    if (network.nowMillis() < missingUntilMillis) {
      world.count(ShareCase.DEAD_LETTER_TOPIC_MISSING);
      respond.accept(List.of());
      return;
    }
    List<DeadLetter> appended = letters.subList(0, 1 + world.below(letters.size()));
    for (DeadLetter letter : appended) {
      world.tell(() -> "appended " + letter);
      if (!checks.deadLettered(stateEpoch, letter.offset())) {
        world.count(ShareCase.DEAD_LETTER_REPEATED);
      }
    }
    respond.accept(appended);
  }
}
