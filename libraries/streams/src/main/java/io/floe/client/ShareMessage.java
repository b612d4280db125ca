package io.floe.client;

/// A record that [ShareConsumer#source] has acquired for this stream alone. Pass the result of
/// [#accept], [#release] or [#reject] to an [Acknowledger]; they send nothing themselves.
///
/// Thread-safety: any thread.
public interface ShareMessage<K, V> {
  ConsumerRecord<K, V> record();

  /// How often the group has delivered the record, including this time. It may repeat after a
  /// leader change.
  int deliveryCount();

  /// The record is processed, and is not delivered again.
  ShareAcknowledgement accept();

  /// The record is delivered again, to any member and after the group's retry delay. After its last
  /// delivery it is treated as rejected.
  ShareAcknowledgement release();

  /// The record cannot be processed. It goes to the group's dead-letter topic if there is one, and
  /// is not delivered again.
  ShareAcknowledgement reject();
}
