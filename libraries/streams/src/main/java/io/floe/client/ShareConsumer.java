package io.floe.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/// A source that works topics as a queue, as a member of a share group. Any number of members, and
/// Kafka's share consumers, read the same partitions; each record is locked for one of them until
/// it is acknowledged. Delivery is at least once.
///
/// The source acquires records only on demand, renews their locks, and releases what it still holds
/// when it shuts down. [ShareSettings] bounds both. A record that it has acquired and not emitted
/// is given back without using up a delivery.
///
/// **Settings.** The group's configs decide where it starts (`share.auto.offset.reset`, by default
/// the latest record) and whether it reads aborted transactions (`share.isolation.level`, by
/// default it does). [ConsumerSettings#isolationLevel()], `outOfRange`, `dispatcher`, and the
/// group's rebalance and commit timeouts therefore do not apply.
///
/// **Undecodable records.** The source releases such a record and fails with
/// [ConsumerException.Undecodable]. With a supervision strategy that resumes, it rejects the record
/// and continues.
///
/// Thread-safety: a source is a blueprint; each run is a member of its own.
public final class ShareConsumer {
  private ShareConsumer() {}

  /// The records that the group gives this member, with the [ShareSettings] of the actor system.
  ///
  /// Errors: `IllegalArgumentException` without a group id, or with an instance id, an assignor, a
  /// start or a rebalance handler.
  public static <K, V> Source<ShareMessage<K, V>, Consumer.Control> source(
      ConsumerSettings<K, V> settings, Subscription.Topics subscription) {
    return create(settings, null, subscription);
  }

  /// As [#source(ConsumerSettings, Subscription.Topics)], with other limits.
  public static <K, V> Source<ShareMessage<K, V>, Consumer.Control> source(
      ConsumerSettings<K, V> settings, ShareSettings limits, Subscription.Topics subscription) {
    return create(settings, Objects.requireNonNull(limits, "limits"), subscription);
  }

  private static <K, V> Source<ShareMessage<K, V>, Consumer.Control> create(
      ConsumerSettings<K, V> settings,
      @Nullable ShareSettings limits,
      Subscription.Topics subscription) {
    List<String> problems = new ArrayList<>();
    GroupOptions group = settings.group();
    if (group.groupId().isEmpty()) {
      problems.add("it needs a group: withGroupId");
    }
    if (group.instanceId() != null) {
      problems.add("a share group has no static members: remove withInstanceId");
    }
    if (group.assignor() != null) {
      problems.add("a member cannot choose the assignor: remove withAssignor");
    }
    if (!(subscription.start() instanceof StartAt.Earliest)) {
      problems.add("the group config share.auto.offset.reset sets the start: remove startingAt");
    }
    if (subscription.handler() != null) {
      problems.add("members do not own partitions: remove withRebalanceHandler");
    }
    Settings.refuse("share source", problems);
    return Source.fromGraph(new ShareSourceStage<>(settings, limits, subscription));
  }
}
