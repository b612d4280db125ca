package io.floe.schemas.format;

import java.util.List;

/// The index of each Protobuf message among its siblings, by which a record names its message.
///
/// A descriptor has a nested message for the entry of each map. Text declares that message only if
/// it was printed from a descriptor. So clients count differently where a map precedes a nested
/// message. Each list has the same messages in the same order, and none has the entries themselves.
///
/// @param declared counting the messages that the text declares, as Java's deserializer does
/// @param compiled counting as in the descriptor that `protoc` makes of the text
/// @param withoutEntries counting no entry, as Java's serializer does when it normalizes
public record MessageIndexes(
    List<Integer> declared, List<Integer> compiled, List<Integer> withoutEntries) {
  /// For the formats that have no messages.
  public static final MessageIndexes NONE = new MessageIndexes(List.of(), List.of(), List.of());

  /// Whether it matters how entries are counted.
  public boolean isAmbiguous() {
    return !compiled.equals(withoutEntries);
  }
}
