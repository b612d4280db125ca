package io.floe.tables.work;

import io.floe.tables.files.WarehouseIo;
import io.floe.tables.host.Warehouse;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.HTTPRequest;
import org.apache.iceberg.rest.ImmutableHTTPRequest;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTCatalogServlet;
import org.apache.iceberg.rest.RESTResponse;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.responses.ErrorResponse;
import org.eclipse.jetty.ee10.servlet.ServletContextHandler;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.handler.GracefulHandler;

/// Iceberg's own REST server over its JDBC catalog, on loopback, with a login and faults.
final class RestCatalogServer {
  enum Fault {
    NONE,
    REFUSES_COMMITS,
    LOSES_RESPONSES,
    HANGS
  }

  /// As another engine sees the tables.
  final JdbcCatalog backend;

  final CompletableFuture<Void> hanging = new CompletableFuture<>();
  volatile Fault fault = Fault.NONE;
  volatile String token = "first-secret";

  /// The status of every request until the next login; 0 while the token is valid.
  volatile int expiredStatus;

  /// Whether it ignores the location of a table that it creates or stages, as Nessie does.
  volatile boolean choosesLocations;

  /// The status with which it refuses to stage a table, or 0.
  volatile int stagingStatus;

  /// Runs before the response to a staged creation.
  volatile Runnable afterStaging = () -> {};

  private final CompletableFuture<Void> stopping = new CompletableFuture<>();
  private final GracefulHandler requests = new GracefulHandler();
  private final Server server =
      new Server(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

  RestCatalogServer(Warehouse warehouse) throws Exception {
    backend = new JdbcCatalog(_ -> new WarehouseIo(warehouse), null, true);
    backend.initialize(
        "backend",
        Map.of("uri", "jdbc:sqlite::memory:", "clients", "1", "warehouse", "s3://lake/default"));
    ServletContextHandler context = new ServletContextHandler();
    context.addServlet(new Faulty(), "/*");
    requests.setHandler(context);
    server.setHandler(requests);
    server.start();
  }

  private final class Adapter extends RESTCatalogAdapter {
    Adapter() {
      super(backend);
    }

    @Override
    protected <T extends RESTResponse> T execute(
        HTTPRequest request,
        Class<T> type,
        Consumer<ErrorResponse> errors,
        Consumer<Map<String, String>> headers) {
      if (!(request.body() instanceof CreateTableRequest create)) {
        return super.execute(request, type, errors, headers);
      }
      if (create.stageCreate() && stagingStatus != 0) {
        errors.accept(
            ErrorResponse.builder()
                .responseCode(stagingStatus)
                .withType("Refused")
                .withMessage("not staged")
                .build());
        return null;
      }
      var body =
          CreateTableRequest.builder()
              .withName(create.name())
              .withSchema(create.schema())
              .withPartitionSpec(create.spec())
              .setProperties(create.properties())
              .withLocation(choosesLocations ? null : create.location());
      HTTPRequest changed =
          ImmutableHTTPRequest.builder()
              .from(request)
              .body((create.stageCreate() ? body.stageCreate() : body).build())
              .build();
      T response = super.execute(changed, type, errors, headers);
      if (create.stageCreate()) {
        afterStaging.run();
      }
      return response;
    }
  }

  @SuppressWarnings("serial")
  private final class Faulty extends RESTCatalogServlet {
    Faulty() {
      super(new Adapter());
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
        throws ServletException, IOException {
      String login = request.getHeader("Authorization");
      boolean isChange = request.getMethod().equals("POST");
      if (request.getRequestURI().endsWith("/tokens")) {
        expiredStatus = 0;
      }
      if (expiredStatus != 0) {
        response.setStatus(expiredStatus);
        response
            .getWriter()
            .write(
                "{\"error\":{\"code\":%d,\"type\":\"Expired\",\"message\":\"expired\"}}"
                    .formatted(expiredStatus));
      } else if (fault == Fault.HANGS) {
        hang();
      } else if (!("Bearer " + token).equals(login)
          && !request.getRequestURI().endsWith("/tokens")) {
        response.setStatus(401);
        response
            .getWriter()
            .write(
                "{\"error\":{\"code\":401,\"type\":\"NotAuthorizedException\",\"message\":\"bad\\n"
                    + login
                    + "\"}}");
      } else if (isChange && fault == Fault.REFUSES_COMMITS) {
        response.setStatus(500);
      } else if (isChange && fault == Fault.LOSES_RESPONSES) {
        super.service(
            request,
            new jakarta.servlet.http.HttpServletResponseWrapper(response) {
              @Override
              public PrintWriter getWriter() {
                return new PrintWriter(new StringWriter());
              }
            });
        response.setStatus(500);
      } else {
        super.service(request, response);
      }
    }
  }

  /// Keeps a request waiting until the server stops.
  void hang() {
    hanging.complete(null);
    stopping.join();
  }

  URI uri() {
    return server.getURI();
  }

  void stop() throws Exception {
    stopping.complete(null);
    // Jetty can deadlock if it closes a connection while a released request is sending its
    // response.
    requests.shutdown().get(1, TimeUnit.MINUTES);
    server.stop();
    backend.close();
  }
}
