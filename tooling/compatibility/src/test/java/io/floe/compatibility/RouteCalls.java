package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.Locale;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Calls every route of `openapi.yaml` with an empty body and with names that do not exist, and
/// notes the status, the problem type and the right that a denial names, one fact a line.
final class RouteCalls implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern PATH_OR_METHOD =
      Pattern.compile("^  (/\\S+):$|^    (get|put|post|patch|delete):$", Pattern.MULTILINE);
  private static final Pattern RIGHT = Pattern.compile("(?<=not authorized to ).+|superuser");

  private final String address;
  private final HttpClient client;
  private final SortedSet<String> facts;

  RouteCalls(String address, Path authority, SortedSet<String> facts)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(authority)) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    this.address = address;
    this.client = HttpClient.newBuilder().sslContext(tls).build();
    this.facts = facts;
  }

  void callAll(String user, String password) throws IOException, InterruptedException {
    String path = "";
    for (Matcher entry = PATH_OR_METHOD.matcher(RecordRelease.openApi()); entry.find(); ) {
      if (entry.group(1) != null) {
        path = entry.group(1);
      } else {
        note(entry.group(2).toUpperCase(Locale.ROOT), path, user, password);
      }
    }
  }

  void noteProbesAndMetrics(String user, String password) throws IOException, InterruptedException {
    note("GET", "/livez", user, password);
    note("GET", "/readyz", user, password);
    send("GET", "/metrics", user, password)
        .body()
        .lines()
        // The node's own metrics are recorded from their catalogue, since some appear only in use.
        .filter(line -> line.startsWith("# TYPE ") && !line.startsWith("# TYPE floe_"))
        .forEach(line -> facts.add("metric " + line.substring("# TYPE ".length())));
  }

  private void note(String method, String template, String user, String password)
      throws IOException, InterruptedException {
    HttpResponse<String> response =
        send(method, template.replaceAll("\\{\\w+}", "99"), user, password);
    String fact = "%s %s as %s: %d".formatted(method, template, user, response.statusCode());
    if (response.statusCode() >= 400) {
      JsonNode problem = JSON.readTree(response.body());
      fact += " " + problem.path("type").asText();
      Matcher right = RIGHT.matcher(problem.path("detail").asText());
      if (response.statusCode() == 403 && right.find()) {
        fact += " (" + right.group() + ")";
      }
    }
    facts.add(fact);
  }

  private HttpResponse<String> send(String method, String path, String user, String password)
      throws IOException, InterruptedException {
    String login = Base64.getEncoder().encodeToString(Fixture.utf8(user + ":" + password));
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://" + address + path))
            .timeout(Await.TIMEOUT)
            .header("Authorization", "Basic " + login);
    if (method.startsWith("P")) {
      request.header("Content-Type", "application/json");
      request.method(method, HttpRequest.BodyPublishers.ofString("{}"));
    } else {
      request.method(method, HttpRequest.BodyPublishers.noBody());
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public void close() {
    client.close();
  }
}
