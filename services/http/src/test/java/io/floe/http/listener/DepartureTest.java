package io.floe.http.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.testsupport.Waits;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.junit.jupiter.api.Test;

final class DepartureTest {
  @Test
  void aHandlerLearnsThatItsClientHasClosedTheConnection() throws Exception {
    try (ListenerFixture server = new ListenerFixture("")) {
      RawConnection client =
          server.connect().request("POST /v1/compute", "Content-Length: 2").send("{}");
      server.waiting.acquire();
      client.close();

      assertThat(server.wasAbandoned.get(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void aPipelinedRequestIsNoDepartureButIsNoticed() {
    ByteArrayEndPoint client = new ByteArrayEndPoint();
    Departure departure = new Departure(client);
    client.addInput("GET /next");

    Waits.await().pollInSameThread().until(() -> departure.hasLeft() || departure.hasTakenInput());
    assertThat(departure.hasLeft()).isFalse();
    client.addInputEOF();
    Waits.await().pollInSameThread().until(departure::hasLeft);
  }
}
