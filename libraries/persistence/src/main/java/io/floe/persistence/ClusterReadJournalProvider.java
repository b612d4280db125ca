package io.floe.persistence;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.ReadJournalProvider;

/// Gives Pekko Persistence Query the read journals of a Floe cluster.
public final class ClusterReadJournalProvider implements ReadJournalProvider {
  private final Queries queries;

  /// Called by Pekko with the plugin's section of the configuration.
  public ClusterReadJournalProvider(ExtendedActorSystem system, Config config) {
    queries = new Queries(SharedClient.of(system, config));
  }

  @Override
  public ScalaClusterReadJournal scaladslReadJournal() {
    return new ScalaClusterReadJournal(queries);
  }

  @Override
  public ClusterReadJournal javadslReadJournal() {
    return new ClusterReadJournal(queries);
  }
}
