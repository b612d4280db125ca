package io.floe.http.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.security.Login;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SessionsTest {
  private static final Login ALICE = Login.fixed("User:alice");
  private static final Login BOB = Login.fixed("User:bob");

  private final Sessions sessions =
      new Sessions(new SessionLimits(3, 2, Duration.ofMillis(100), Duration.ofMillis(250)));

  @Test
  void endsWhenIdleAtItsLifetimeAndWithItsToken() {
    String idle = sessions.open(ALICE, 0);
    String busy = sessions.open(ALICE, 0);
    String token = sessions.open(new Login("User:bob", "OAUTHBEARER", 50, null), 0);
    assertThat(idle).hasSize(43).isNotEqualTo(busy);

    assertThat(sessions.use(token, 49)).isNotNull();
    assertThat(sessions.use(token, 50)).isNull();
    assertThat(sessions.use(busy, 99)).isEqualTo(ALICE);
    assertThat(sessions.use(idle, 100)).isNull();
    assertThat(sessions.use(busy, 198)).isEqualTo(ALICE);
    assertThat(sessions.use(busy, 249)).isEqualTo(ALICE);
    assertThat(sessions.use(busy, 250)).isNull();
  }

  @Test
  void aUserAtItsLimitReplacesOnlyItsOwnSessions() {
    String other = sessions.open(BOB, 0);
    String first = sessions.open(ALICE, 0);
    String second = sessions.open(ALICE, 0);
    sessions.use(first, 1);
    sessions.open(ALICE, 2);

    assertThat(sessions.use(second, 3)).isNull();
    assertThat(sessions.use(first, 3)).isEqualTo(ALICE);
    assertThat(sessions.use(other, 3)).isEqualTo(BOB);
  }

  @Test
  void aFullStoreDropsTheLeastRecentlyUsedSession() {
    String first = sessions.open(ALICE, 0);
    String second = sessions.open(BOB, 0);
    sessions.open(BOB, 0);
    sessions.use(first, 1);
    sessions.open(Login.fixed("User:carol"), 2);

    assertThat(sessions.use(second, 3)).isNull();
    assertThat(sessions.use(first, 3)).isEqualTo(ALICE);
  }
}
