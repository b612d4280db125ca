package io.floe.gateway.kafka.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/// The fetch sessions of all clients, in bounded memory.
///
/// | request | session id | epoch | what happens |
/// |---|---|---|---|
/// | full | any | 0 | a session of that id ends; everything is answered; a new session begins if there is room |
/// | full | any | -1 | a session of that id ends; everything is answered |
/// | incremental | of a session | the session's next | the session changes as told; news is answered |
/// | incremental | unknown | above 0 | FETCH_SESSION_ID_NOT_FOUND |
/// | incremental | of a session | another | INVALID_FETCH_SESSION_EPOCH |
///
/// A session belongs to the principal that began it, and is unknown to every other.
///
/// Room is made as Kafka does: the session that was not used for longest goes if that is longer
/// than the eviction age; else the smallest one, if it is smaller than the new one and older than
/// the eviction age. Without room the client gets full answers, which is always right.
///
/// Time is a parameter. Thread-safety: any thread.
public final class FetchSessions {
  /// First version with topic ids instead of names.
  private static final short TOPIC_ID_SINCE = 13;

  private final FetchSessionSettings settings;
  private final RandomGenerator ids;

  /// Least recently used first; the value is when. Guarded by this.
  private final LinkedHashMap<FetchSession, Long> lastUsedMillis = new LinkedHashMap<>();

  private final Map<Integer, FetchSession> byId = new HashMap<>();
  private int partitions;
  private long created;
  private long evicted;
  private long refused;

  /// What happened since the start.
  ///
  /// @param sessions there are now
  /// @param partitions of all sessions
  /// @param created ever
  /// @param evicted to make room for others
  /// @param refused sessions that there was no room for
  public record Counts(int sessions, int partitions, long created, long evicted, long refused) {}

  /// Without a session.
  ///
  /// @param ids where session ids come from; hard to guess, or clients may use each other's
  public FetchSessions(FetchSessionSettings settings, RandomGenerator ids) {
    this.settings = settings;
    this.ids = ids;
  }

  public synchronized Counts counts() {
    return new Counts(byId.size(), partitions, created, evicted, refused);
  }

  /// Takes a request.
  public SessionFetch begin(
      String principal, FetchRequestData request, short version, long nowMillis) {
    FetchMetadata metadata = new FetchMetadata(request.sessionId(), request.sessionEpoch());
    boolean hasTopicIds = version >= TOPIC_ID_SINCE;
    Collection<FetchPart> parts = parts(request).values();
    if (metadata.isFull()) {
      remove(principal, metadata.sessionId());
      List<FetchPart> all = List.copyOf(parts);
      return metadata.epoch() == FetchMetadata.FINAL_EPOCH || all.isEmpty() || settings.slots() == 0
          ? new SessionFetch.Sessionless(all)
          : new First(principal, all, hasTopicIds, nowMillis);
    }
    return goOn(principal, metadata, hasTopicIds, parts, forgotten(request), nowMillis);
  }

  private synchronized SessionFetch goOn(
      String principal,
      FetchMetadata metadata,
      boolean hasTopicIds,
      Collection<FetchPart> changed,
      Collection<FetchPart.Key> forgotten,
      long nowMillis) {
    FetchSession session = find(principal, metadata.sessionId());
    if (session == null) {
      return new SessionFetch.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
    Errors error = session.check(metadata.epoch(), hasTopicIds);
    if (error != Errors.NONE) {
      return new SessionFetch.Refused(error);
    }
    int before = session.size();
    if (partitions - before + session.sizeAfter(changed, forgotten) > settings.partitionsMax()) {
      // The client begins anew, and without a session if there is still no room.
      remove(session);
      refused++;
      return new SessionFetch.Refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
    int nextEpoch = session.advance(changed, forgotten);
    partitions += session.size() - before;
    if (session.size() == 0) {
      remove(session);
      return new SessionFetch.Sessionless(List.of());
    }
    lastUsedMillis.putLast(session, nowMillis);
    return new Next(session, nextEpoch, session.parts());
  }

  /// A partition that is named twice counts as it was named last.
  private static Map<FetchPart.Key, FetchPart> parts(FetchRequestData request) {
    Map<FetchPart.Key, FetchPart> parts = new LinkedHashMap<>();
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition partition : topic.partitions()) {
        FetchPart part =
            new FetchPart(
                topic.topic(),
                topic.topicId(),
                partition.partition(),
                partition.currentLeaderEpoch(),
                partition.fetchOffset(),
                Math.max(0, partition.partitionMaxBytes()));
        parts.put(part.key(), part);
      }
    }
    return parts;
  }

  private static List<FetchPart.Key> forgotten(FetchRequestData request) {
    List<FetchPart.Key> keys = new ArrayList<>();
    for (ForgottenTopic topic : request.forgottenTopicsData()) {
      for (int index : topic.partitions()) {
        keys.add(new FetchPart.Key(topic.topic(), topic.topicId(), index));
      }
    }
    return keys;
  }

  private @Nullable FetchSession find(String principal, int sessionId) {
    FetchSession session = byId.get(sessionId);
    return session != null && session.principal().equals(principal) ? session : null;
  }

  private synchronized void remove(String principal, int sessionId) {
    FetchSession session = find(principal, sessionId);
    if (session != null) {
      remove(session);
    }
  }

  private void remove(FetchSession session) {
    byId.remove(session.id());
    lastUsedMillis.remove(session);
    partitions -= session.size();
  }

  /// @return null when there is no room
  private synchronized @Nullable FetchSession create(
      String principal, List<FetchPart> parts, boolean hasTopicIds, long nowMillis) {
    if (!hasRoom(parts.size()) && !makeRoom(parts.size(), nowMillis)) {
      refused++;
      return null;
    }
    int id = 0;
    while (id == SessionFetch.NO_SESSION || byId.containsKey(id)) {
      id = ids.nextInt() & Integer.MAX_VALUE;
    }
    FetchSession session = new FetchSession(id, principal, hasTopicIds, nowMillis, parts);
    byId.put(id, session);
    lastUsedMillis.putLast(session, nowMillis);
    partitions += parts.size();
    created++;
    return session;
  }

  private boolean hasRoom(int size) {
    return byId.size() < settings.slots() && partitions + size <= settings.partitionsMax();
  }

  /// At most one session goes for a new one.
  private boolean makeRoom(int size, long nowMillis) {
    long ageMillis = settings.evictionAge().toMillis();
    Map.Entry<FetchSession, Long> oldest = lastUsedMillis.firstEntry();
    FetchSession victim =
        oldest != null && nowMillis - oldest.getValue() > ageMillis
            ? oldest.getKey()
            : smallestBelow(size, nowMillis - ageMillis);
    if (victim == null || partitions - victim.size() + size > settings.partitionsMax()) {
      return false;
    }
    remove(victim);
    evicted++;
    return true;
  }

  private @Nullable FetchSession smallestBelow(int size, long createdBeforeMillis) {
    FetchSession smallest = null;
    int smallestSize = size;
    for (FetchSession session : lastUsedMillis.keySet()) {
      int its = session.size();
      if (its < smallestSize && session.createdMillis() < createdBeforeMillis) {
        smallest = session;
        smallestSize = its;
      }
    }
    return smallest;
  }

  /// A full fetch that wants a session. It begins with the answer, so that a fetch whose client
  /// goes away takes no room.
  private final class First implements SessionFetch {
    private final String principal;
    private final List<FetchPart> parts;
    private final boolean hasTopicIds;
    private final long nowMillis;
    private @Nullable FetchSession session;
    private boolean isTried;

    First(String principal, List<FetchPart> parts, boolean hasTopicIds, long nowMillis) {
      this.principal = principal;
      this.parts = parts;
      this.hasTopicIds = hasTopicIds;
      this.nowMillis = nowMillis;
    }

    @Override
    public List<FetchPart> parts() {
      return parts;
    }

    private @Nullable FetchSession session() {
      if (!isTried) {
        isTried = true;
        session = create(principal, parts, hasTopicIds, nowMillis);
      }
      return session;
    }

    @Override
    public boolean isWanted(FetchPart part, PartitionData answer, boolean hasRecords) {
      FetchSession begun = session();
      if (begun != null) {
        begun.report(part, answer, hasRecords);
      }
      return true;
    }

    @Override
    public Head finish() {
      FetchSession begun = session();
      return new Head(Errors.NONE, begun == null ? NO_SESSION : begun.id());
    }
  }

  private record Next(FetchSession session, int nextEpoch, List<FetchPart> parts)
      implements SessionFetch {
    @Override
    public boolean isWanted(FetchPart part, PartitionData answer, boolean hasRecords) {
      return session.report(part, answer, hasRecords);
    }

    @Override
    public Head finish() {
      // Another request of the session came meanwhile: what this one told is not to be relied on.
      return session.isAt(nextEpoch)
          ? new Head(Errors.NONE, session.id())
          : new Head(Errors.INVALID_FETCH_SESSION_EPOCH, NO_SESSION);
    }
  }
}
