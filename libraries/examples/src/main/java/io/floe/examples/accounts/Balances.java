package io.floe.examples.accounts;

import io.floe.persistence.ClusterReadJournal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.h2.jdbcx.JdbcConnectionPool;

/// A projection of all accounts into an H2 table. Each event and its offset are one transaction.
public record Balances(DataSource database) {
  /// One projection runs for each partition of the topic of events.
  public static final int PARTITIONS = 4;

  /// Uses a connection pool, because the projection takes a connection for each event.
  public Balances(String url) {
    this(JdbcConnectionPool.create(url, "", ""));
  }

  private record Session(Connection connection) implements JdbcSession {
    @Override
    public <R> R withConnection(Function<Connection, R> work) throws Exception {
      return work.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  private static final class Handler extends JdbcHandler<EventEnvelope<Account.Booked>, Session> {
    @Override
    public void process(Session session, EventEnvelope<Account.Booked> envelope)
        throws SQLException {
      try (PreparedStatement add =
          session
              .connection()
              .prepareStatement(
                  "merge into balances using (values (?, cast(? as bigint))) booked(id, amount) on balances.id = booked.id when matched then update set balance = balance + amount when not matched then insert values (booked.id, amount)")) {
        add.setString(1, envelope.persistenceId());
        add.setLong(2, envelope.event().amount());
        add.executeUpdate();
      }
    }
  }

  private Session session() {
    try {
      Connection connection = database.getConnection();
      connection.setAutoCommit(false);
      return new Session(connection);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Creates the tables, and shares the projections among the cluster's nodes.
  public void start(ActorSystem<?> system) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "create table if not exists balances (id varchar primary key, balance bigint)");
    }
    JdbcProjection.createTablesIfNotExists(this::session, system).toCompletableFuture().join();
    ShardedDaemonProcess.get(system)
        .init(
            ProjectionBehavior.Command.class,
            "balances",
            PARTITIONS,
            index -> projection(system, index),
            ProjectionBehavior.stopMessage());
  }

  private Behavior<ProjectionBehavior.Command> projection(ActorSystem<?> system, int index) {
    Pair<Integer, Integer> slices =
        EventSourcedProvider.sliceRanges(system, ClusterReadJournal.IDENTIFIER, PARTITIONS)
            .get(index);
    var events =
        EventSourcedProvider.<Account.Booked>eventsBySlices(
            system,
            ClusterReadJournal.IDENTIFIER,
            Account.TYPE.name(),
            slices.first(),
            slices.second());
    return ProjectionBehavior.create(
        JdbcProjection.exactlyOnce(
            ProjectionId.of("balances", Integer.toString(index)),
            events,
            this::session,
            Handler::new,
            system));
  }

  /// The balances by persistence id.
  public SortedMap<String, Long> read() throws SQLException {
    SortedMap<String, Long> balances = new TreeMap<>();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select id, balance from balances")) {
      while (rows.next()) {
        balances.put(rows.getString(1), rows.getLong(2));
      }
    }
    return balances;
  }
}
