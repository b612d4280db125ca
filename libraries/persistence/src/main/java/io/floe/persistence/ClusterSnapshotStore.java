package io.floe.persistence;

import com.typesafe.config.Config;
import io.floe.client.Header;
import io.floe.client.KeyedRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;

/// A Pekko Persistence snapshot store on a Floe cluster, plugin id `floe.cluster-snapshot-store`.
///
/// It keeps one snapshot for each entity, under the key `snapshot/ID`, and never replaces it with
/// an older one.
///
/// Thread-safety: an actor.
public final class ClusterSnapshotStore extends SnapshotStore {
  private static final String PREFIX = "snapshot/";
  private static final String SEQUENCE_NR = "pekko.sequence-nr";
  private static final String TIMESTAMP = "pekko.timestamp";

  /// The entity's last stored event. It is below the sequence number after a rejected event.
  private static final String LAST_EVENT = "pekko.last-event";

  private final SharedClient client;

  /// Called by Pekko with the plugin's section of the configuration.
  public ClusterSnapshotStore(Config config) {
    client = SharedClient.of(context().system(), config);
  }

  private static SnapshotMetadata metadata(
      String persistenceId, KeyedRecord<String, byte[]> stored) {
    return new SnapshotMetadata(
        persistenceId,
        Payloads.number(stored.record(), SEQUENCE_NR),
        Payloads.number(stored.record(), TIMESTAMP));
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return ScalaFutures.of(
        client
            .snapshots
            .latest(PREFIX + persistenceId)
            .thenApplyAsync(
                found ->
                    found
                        .filter(
                            stored ->
                                stored.value() != null
                                    && criteria.matches(metadata(persistenceId, stored)))
                        .map(stored -> select(persistenceId, stored)),
                client.executor()));
  }

  private SelectedSnapshot select(String persistenceId, KeyedRecord<String, byte[]> stored) {
    SnapshotMetadata metadata = metadata(persistenceId, stored);
    client.gaps.update(
        persistenceId, Payloads.number(stored.record(), LAST_EVENT), metadata.sequenceNr());
    scala.Option<Object> replicated = client.payloads.metadata(stored.record());
    return SelectedSnapshot.create(
        replicated.isEmpty() ? metadata : metadata.withMetadata(replicated.get()),
        client.payloads.payload(stored.record()));
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    String persistenceId = metadata.persistenceId();
    List<Header> headers =
        List.of(
            Header.of(SEQUENCE_NR, Long.toString(metadata.sequenceNr())),
            Header.of(TIMESTAMP, Long.toString(metadata.timestamp())),
            Header.of(
                LAST_EVENT,
                Long.toString(client.gaps.lastStored(persistenceId, metadata.sequenceNr()))));
    Content content;
    try {
      content = client.payloads.encode(snapshot, metadata.metadata(), headers);
    } catch (Exception e) {
      return Futures.failed(e);
    }
    return ScalaFutures.of(
        client.snapshots.update(
            PREFIX + persistenceId,
            found ->
                found
                        .filter(
                            stored ->
                                metadata(persistenceId, stored).sequenceNr()
                                    > metadata.sequenceNr())
                        .isPresent()
                    ? null
                    : content));
  }

  /// A timestamp of 0 stands for any.
  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata wanted) {
    return delete(
        wanted.persistenceId(),
        stored ->
            stored.sequenceNr() == wanted.sequenceNr()
                && (wanted.timestamp() == 0 || stored.timestamp() == wanted.timestamp()));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(persistenceId, criteria::matches);
  }

  private Future<Void> delete(String persistenceId, Predicate<SnapshotMetadata> matches) {
    return ScalaFutures.of(
        client.snapshots.update(
            PREFIX + persistenceId,
            found ->
                found.filter(stored -> matches.test(metadata(persistenceId, stored))).isPresent()
                    ? Content.TOMBSTONE
                    : null));
  }
}
