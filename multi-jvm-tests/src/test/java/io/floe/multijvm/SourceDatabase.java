package io.floe.multijvm;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;

/// A database server on loopback that [Debezium] can capture.
interface SourceDatabase {
  /// The JDBC URL, with the login.
  String url();

  /// The settings without which Debezium's connector cannot capture this server.
  ///
  /// @param bootstrap the cluster, for a connector that stores a schema history
  Map<String, String> connectorSettings(String bootstrap);

  /// Connects with one of [Debezium#drivers].
  default Connection connect(ClassLoader drivers) throws SQLException {
    for (Driver driver : ServiceLoader.load(Driver.class, drivers)) {
      if (driver.acceptsURL(url())) {
        return driver.connect(url(), new Properties());
      }
    }
    throw new IllegalStateException("Debezium's plugin has no driver for this database");
  }
}
