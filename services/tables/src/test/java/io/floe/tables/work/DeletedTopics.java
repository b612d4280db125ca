package io.floe.tables.work;

/// Deletes a [MemoryTopic] for the tests of other packages.
public final class DeletedTopics {
  private DeletedTopics() {}

  public static void delete(MemoryTopic topic) {
    topic.edit(draft -> draft.removeTopic(topic.state.topic(MemoryTopic.NAME)));
  }
}
