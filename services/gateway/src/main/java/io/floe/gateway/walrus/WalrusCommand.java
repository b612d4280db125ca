package io.floe.gateway.walrus;

import java.nio.ByteBuffer;

/// What a client asks for.
sealed interface WalrusCommand {

  record Register(String topic) implements WalrusCommand {}

  /// Append a record.
  ///
  /// @param payload UTF-8, without white space at its end; not empty
  record Put(String topic, ByteBuffer payload) implements WalrusCommand {}

  record Get(String topic) implements WalrusCommand {}

  record State(String topic) implements WalrusCommand {}

  /// Numbers of this node.
  ///
  /// @param isOfFloe whether Floe's own counters are wanted, not those of the metadata group
  record Metrics(boolean isOfFloe) implements WalrusCommand {}

  /// Read a record without the cursor.
  ///
  /// @param segment from 1
  /// @param offset in the segment, from 0
  record Fetch(String topic, long segment, long offset) implements WalrusCommand {}

  /// Something else; the reply is `ERR ` and the text.
  record Invalid(String error) implements WalrusCommand {}
}
