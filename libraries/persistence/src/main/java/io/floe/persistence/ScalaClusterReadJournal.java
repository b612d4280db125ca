package io.floe.persistence;

import java.time.Instant;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.persistence.query.typed.scaladsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.LoadEventQuery;
import org.apache.pekko.stream.scaladsl.Source;
import scala.Option;
import scala.concurrent.Future;

/// The read journal of a Floe cluster for Scala, plugin id `floe.cluster-query`.
///
/// The slices of one query must lie in one partition, as each of `sliceRanges(partitions)` does.
///
/// Thread-safety: any thread.
public final class ScalaClusterReadJournal
    implements EventsByPersistenceIdQuery,
        CurrentEventsByPersistenceIdQuery,
        EventsBySliceQuery,
        CurrentEventsBySliceQuery,
        EventTimestampQuery,
        LoadEventQuery {
  private final Queries queries;

  ScalaClusterReadJournal(Queries queries) {
    this.queries = queries;
  }

  @Override
  public Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed> eventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, true).asScala();
  }

  @Override
  public Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed>
      currentEventsByPersistenceId(String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, false).asScala();
  }

  @Override
  public <E> Source<EventEnvelope<E>, NotUsed> eventsBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.<E>bySlices(entityType, minSlice, maxSlice, offset, true).asScala();
  }

  @Override
  public <E> Source<EventEnvelope<E>, NotUsed> currentEventsBySlices(
      String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.<E>bySlices(entityType, minSlice, maxSlice, offset, false).asScala();
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return queries.persistence.sliceForPersistenceId(persistenceId);
  }

  @Override
  public scala.collection.immutable.Seq<scala.collection.immutable.Range> sliceRanges(
      int numberOfRanges) {
    return queries.persistence.sliceRanges(numberOfRanges);
  }

  @Override
  public Future<Option<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return ScalaFutures.of(
        queries
            .timestampOf(persistenceId, sequenceNr)
            .thenApply(found -> Option.apply(found.orElse(null))));
  }

  @Override
  public <E> Future<EventEnvelope<E>> loadEnvelope(String persistenceId, long sequenceNr) {
    return ScalaFutures.of(queries.load(persistenceId, sequenceNr));
  }
}
