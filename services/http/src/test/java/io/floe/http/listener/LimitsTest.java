package io.floe.http.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.floe.api.limits.Limit;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.Eventually;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LimitsTest {
  private static final String CHUNKED = "Transfer-Encoding: chunked";

  /// Loading classes during a request must not use up the short timeouts below.
  @BeforeAll
  static void warmUp() throws Exception {
    try (ListenerFixture http = new ListenerFixture("")) {
      http.ask("GET /v1/x");
    }
  }

  @Test
  void refusesALargeBodyFromItsLengthWithoutAskingForIt() throws Exception {
    try (ListenerFixture http = new ListenerFixture("body-bytes-max = 1024")) {
      RawConnection.Reply reply =
          http.ask("POST /v1/x", "Content-Length: 1025", "Expect: 100-continue");
      assertThat(reply.problem(413)).contains("floe.http.body-bytes-max (1024 bytes)");
      assertThat(reply.headers()).containsEntry("Connection", "close");
      RawConnection continued =
          http.connect().request("POST /v1/x", "Content-Length: 1", "Expect: 100-continue");
      assertThat(continued.head().status()).isEqualTo(100);
      assertThat(continued.send("x").reply().status()).isEqualTo(200);

      RawConnection fits =
          http.connect()
              .request("POST /v1/x", "Content-Length: 1024", "Content-Type: Text/Plain; a=b");
      assertThat(fits.send("x".repeat(1024)).reply().body())
          .isEqualTo("POST /v1/x text/plain 1024");
    }
  }

  @Test
  void aClientThatSendsALargeBodyAnywayCanReadTheRefusal() throws Exception {
    try (ListenerFixture http = new ListenerFixture("")) {
      RawConnection client = http.connect().request("POST /v1/x", "Content-Length: 20000000");
      assertThat(client.send("x".repeat(20_000_000)).reply().problem(413)).contains("4194304");
    }
  }

  @Test
  void refusesALargeChunkedBodyBeforeItEnds() throws Exception {
    try (ListenerFixture http = new ListenerFixture("body-bytes-max = 1024")) {
      RawConnection client = http.connect().request("POST /v1/x", CHUNKED);
      assertThat(client.send("7ffffff\r\n" + "x".repeat(1025)).reply().problem(413))
          .contains("body-bytes-max");
      assertThat(http.metric(Metric.BUFFER_USED_BYTES, "http-requests")).isZero();
    }
  }

  @Test
  void boundsTheMemoryOfAllBodies() throws Exception {
    try (ListenerFixture http =
        new ListenerFixture("body-bytes-max = 1024, request-memory = 1500")) {
      String body = "x".repeat(1000);
      RawConnection first = http.connect().request("POST /v1/wait", "Content-Length: 1000");
      first.send(body);
      http.waiting.acquire();
      assertThat(http.metric(Metric.BUFFER_USED_BYTES, "http-requests")).isEqualTo(1000);
      RawConnection second = http.connect().request("POST /v1/x", "Content-Length: 1000");
      assertThat(second.send(body).reply().problem(503)).contains("floe.http.request-memory");
      assertThat(http.hasReported(Limit.HTTP_REQUEST_MEMORY)).isTrue();

      http.release.complete(true);
      assertThat(first.reply().status()).isEqualTo(200);
      assertThat(first.request("POST /v1/x", "Content-Length: 1000").send(body).reply().status())
          .isEqualTo(200);
    }
  }

  @Test
  void refusesCompressedAndMalformedRequestsWithAProblem() throws Exception {
    try (ListenerFixture http = new ListenerFixture("header-bytes-max = 1024")) {
      assertThat(http.ask("POST /v1/x", "Content-Encoding: gzip").problem(415)).contains("gzip");
      assertThat(http.ask("POST /v1/x", "Transfer-Encoding: gzip, chunked").problem(400))
          .contains("Transfer-Encoding");
      assertThat(http.ask("GET /" + "a".repeat(1024)).problem(414)).contains("header-bytes-max");
      assertThat(http.ask("PUT /", "A: " + "a".repeat(1024)).problem(431)).contains("1024 bytes");
      assertThat(http.ask("POST /v1/x", "Content-Length: <b>").problem(400)).contains("Length");
      assertThat(http.ask("GET /v1/%zz").problem(400)).isNotEmpty();
      assertThat(http.connect().send("\u0016\u0003\u0001 hello\r\n\r\n").reply().problem(400))
          .contains("not valid HTTP");
      assertThat(http.connect().request("PUT /v1/x", CHUNKED).send("no\r\n").reply().problem(400))
          .contains("chunk");
    }
  }

  @Test
  void answersProbesAndScrapesWhileRequestsAndConnectionsAreAtTheirLimits() throws Exception {
    try (ListenerFixture http = new ListenerFixture("connections-max = 16, requests-max = 1")) {
      RawConnection busy = http.connect().request("GET /v1/wait");
      http.waiting.acquire();
      RawConnection oldest = http.connect();
      RawConnection.Reply refusal = oldest.request("GET /v1/x").reply();
      assertThat(refusal.problem(503)).contains("floe.http.requests-max (1)");
      assertThat(refusal.headers()).containsKey("Retry-After");
      for (int i = 0; i < 40; i++) {
        assertThat(http.ask("GET /livez").status()).isEqualTo(200);
      }
      assertThat(oldest.ends()).isTrue();
      assertThat(http.ask("GET /readyz").status()).isEqualTo(200);
      assertThat(http.ask("GET /metrics").status()).isEqualTo(200);
      assertThat(http.metric(Metric.CONNECTIONS, "http")).isEqualTo(16);
      assertThat(http.metric(Metric.CONNECTIONS_REJECTED_TOTAL, "http", "connections-max"))
          .isEqualTo(44 - 16);
      assertThat(http.metric(Metric.REQUESTS_TOTAL, "http", "GET /livez", "none")).isEqualTo(40);
      assertThat(http.metric(Metric.REQUESTS_TOTAL, "http", "api", "503")).isEqualTo(1);
      assertThat(List.of(Limit.HTTP_REQUESTS, Limit.HTTP_CONNECTIONS)).allMatch(http::hasReported);

      http.release.complete(true);
      assertThat(busy.reply().status()).isEqualTo(200);
    }
  }

  @Test
  void boundsConcurrentScrapes() throws Exception {
    try (ListenerFixture http = new ListenerFixture("")) {
      for (int i = 0; i < Limits.SCRAPES_MAX; i++) {
        http.connect().request("GET /metrics", "Accept: wait");
        http.waiting.acquire();
      }
      assertThat(http.ask("GET /metrics").problem(503)).contains("scrapes are in progress");
      assertThat(http.hasReported(Limit.HTTP_SCRAPES)).isTrue();
      http.release.complete(true);
    }
  }

  @Test
  @Tag("full")
  void disconnectsAClientThatSendsItsHeadersSlowly() throws Exception {
    try (ListenerFixture http = new ListenerFixture("receive-timeout = 1ms, idle-timeout = 1h")) {
      RawConnection slow = http.connect().send("GET /livez HTTP/1.1\r\nA: ");
      assertThatIOException()
          .isThrownBy(
              () -> {
                for (int i = 0; i < 3000; i++) {
                  slow.send("a");
                  Thread.sleep(20);
                }
              });
    }
  }

  @Test
  @Tag("full")
  void refusesABodyThatStallsOrTrickles() throws Exception {
    try (ListenerFixture http = new ListenerFixture("receive-timeout = 2s")) {
      RawConnection stalled = http.connect().request("POST /v1/x", "Content-Length: 9");
      RawConnection slow = http.connect().request("POST /v1/x", "Content-Length: 3000");
      while (!slow.hasReply()) {
        slow.send("a");
        Thread.sleep(20);
      }
      assertThat(slow.reply().problem(408)).contains("floe.http.receive-timeout");
      assertThat(stalled.reply().problem(408)).contains("floe.http.receive-timeout");
      Eventually.holds(() -> assertThat(http.metric(Metric.CONNECTIONS, "http")).isZero());
    }
  }

  @Test
  @Tag("full")
  void closesAnIdleConnectionButNotOneWhoseHandlerIsWaiting() throws Exception {
    try (ListenerFixture http = new ListenerFixture("idle-timeout = 3s")) {
      RawConnection busy = http.connect().request("GET /v1/wait");
      http.waiting.acquire();
      assertThat(http.connect().ends()).isTrue();
      http.release.complete(true);
      assertThat(busy.reply().status()).isEqualTo(200);
    }
  }

  @Test
  @Tag("full")
  void disconnectsAClientThatDoesNotReadAndFreesItsPermit() throws Exception {
    try (ListenerFixture http = new ListenerFixture("send-timeout = 2s, requests-max = 1")) {
      assertThat(http.connect().request("GET /v1/large").head().status()).isEqualTo(200);
      Eventually.holds(() -> assertThat(http.metric(Metric.CONNECTIONS, "http")).isZero());
      while (http.ask("GET /v1/x").status() != 200) {
        Thread.sleep(20);
      }
    }
  }

  @Test
  void aStopAnswersTheRequestsInProgress() throws Exception {
    try (ListenerFixture http = new ListenerFixture("")) {
      RawConnection read = http.connect().request("GET /v1/wait");
      RawConnection change = http.connect().request("DELETE /v1/wait");
      RawConnection upload =
          http.connect().request("GET /v1/x", "Content-Length: 1", "Expect: 100-continue");
      assertThat(upload.head().status()).isEqualTo(100);
      http.waiting.acquire(2);
      http.listener.finishRequests();
      assertThat(read.reply().problem(503)).isEqualTo("the node is stopping");
      assertThat(upload.reply().problem(503)).isEqualTo("the node is stopping");
      assertThat(change.reply().body()).contains("\"status\":504", "\"outcome\":\"unknown\"");
    }
  }
}
