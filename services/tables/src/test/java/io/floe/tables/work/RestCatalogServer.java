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
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTCatalogServlet;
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

  @SuppressWarnings("serial")
  private final class Faulty extends RESTCatalogServlet {
    Faulty() {
      super(new RESTCatalogAdapter(backend));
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
        hanging.complete(null);
        stopping.join();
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
