package io.floe.security.authentication;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.floe.api.jobs.Jobs;
import io.floe.api.tls.TlsFailures;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.security.settings.SecuritySettings;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The public keys of the issuer of tokens, which a background task fetches. While the issuer is
/// down, the last keys stay in use.
///
/// Thread-safety: any thread; only [#start] waits.
public final class IssuerKeys implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int BYTES_MAX = 1 << 20;
  private static final int RSA_BITS_MIN = 2048;
  private static final Duration FIRST_FETCH_WAIT = Duration.ofSeconds(3);

  /// Between two fetches, so that forged key ids cannot make the node flood the issuer.
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /// What verification needs of a key. The library checks the other members too, and would refuse a
  /// good key for a malformed certificate beside it.
  private static final List<String> KEY_MEMBERS =
      List.of("kty", "kid", "use", "alg", "n", "e", "crv", "x", "y");

  private final SecuritySettings.OAuth settings;
  private final Semaphore wanted = new Semaphore(0);
  private final CountDownLatch firstAttempt = new CountDownLatch(1);

  /// The task's virtual thread. Only an interrupt ends its request to an issuer that hangs.
  private volatile @Nullable Thread fetcher;

  private volatile @Nullable JWKSet current;
  private volatile boolean isClosed;
  private @Nullable String lastFailure;

  private IssuerKeys(SecuritySettings.OAuth settings) {
    this.settings = settings;
  }

  static IssuerKeys start(Jobs jobs, SecuritySettings.OAuth settings) {
    IssuerKeys keys = new IssuerKeys(settings);
    jobs.onClose(keys::close);
    jobs.run("jwks").execute(keys::run);
    try {
      // Kafka's clients give up after one refusal, so the first of them should find the keys.
      var _ = keys.firstAttempt.await(FIRST_FETCH_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return keys;
  }

  /// Fetches the keys once. Errors: `IllegalArgumentException` with the cause.
  public static void check(SecuritySettings.OAuth settings) {
    requireKeys(fetch(settings));
  }

  private static void requireKeys(JWKSet keys) {
    if (keys.isEmpty()) {
      throw new IllegalArgumentException(
          "it has no signing key that is EC, or RSA of at least " + RSA_BITS_MIN + " bits");
    }
  }

  /// Null until a fetch has found a usable key. Empty if the issuer has withdrawn all since.
  @Nullable JWKSet current() {
    return current;
  }

  void refreshSoon() {
    if (wanted.availablePermits() == 0) {
      wanted.release();
    }
  }

  private void run() {
    fetcher = Thread.currentThread();
    Duration pause = Collections.min(List.of(PAUSE, settings.refreshInterval()));
    try {
      while (!isClosed) {
        wanted.drainPermits();
        refresh();
        firstAttempt.countDown();
        Thread.sleep(pause);
        if (lastFailure == null) {
          var _ =
              wanted.tryAcquire(
                  settings.refreshInterval().minus(pause).toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void refresh() {
    try {
      JWKSet fetched = fetch(settings);
      if (current == null) {
        requireKeys(fetched);
      }
      if (lastFailure != null || !fetched.equals(current)) {
        LOG.atInfo()
            .addKeyValue("url", settings.jwks())
            .addKeyValue("keys", fetched.size())
            .log("loaded the keys that sign tokens");
      }
      current = fetched;
      lastFailure = null;
    } catch (RuntimeException e) {
      String failure = String.valueOf(e.getMessage());
      if (!isClosed && !failure.equals(lastFailure)) {
        LOG.atWarn()
            .addKeyValue("url", settings.jwks())
            .addKeyValue("cause", failure)
            .log(
                current == null
                    ? "cannot load the keys that sign tokens; tokens are refused meanwhile"
                    : "cannot refresh the keys that sign tokens; the previous ones stay in use");
      }
      lastFailure = failure;
    }
  }

  private static JWKSet fetch(SecuritySettings.OAuth settings) {
    SSLSocketFactory sockets =
        settings.authorities() == null
            ? null
            : TlsMaterial.load(new TlsFiles(null, null, settings.authorities()))
                .context()
                .getSocketFactory();
    try {
      String text =
          new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, BYTES_MAX, true, sockets)
              .retrieveResource(settings.jwks().toURL())
              .getContent();
      return usableKeys(text);
    } catch (SSLException e) {
      throw new IllegalArgumentException(TlsFailures.describe(e), e);
    } catch (IOException e) {
      throw new IllegalArgumentException("it cannot be read: " + e, e);
    } catch (ParseException e) {
      throw new IllegalArgumentException("it is not a JSON Web Key Set: " + e.getMessage(), e);
    }
  }

  /// Skips a key that cannot be parsed, as RFC 7517, section 5, asks. The library would refuse the
  /// whole set.
  private static JWKSet usableKeys(String text) throws ParseException {
    List<Object> entries = JSONObjectUtils.getJSONArray(JSONObjectUtils.parse(text), "keys");
    if (entries == null) {
      throw new ParseException("it has no member \"keys\"", 0);
    }
    List<JWK> keys = new ArrayList<>();
    for (Object entry : entries) {
      if (entry instanceof Map<?, ?> members) {
        Map<String, Object> needed = new HashMap<>();
        KEY_MEMBERS.forEach(name -> needed.put(name, members.get(name)));
        try {
          keys.add(JWK.parse(needed));
        } catch (ParseException | RuntimeException e) {
          LOG.atDebug().addKeyValue("cause", e.getMessage()).log("skipped a key of the issuer");
        }
      }
    }
    return new JWKSet(keys.stream().filter(IssuerKeys::isUsable).toList());
  }

  private static boolean isUsable(JWK key) {
    if (key.getKeyUse() != null && !key.getKeyUse().equals(KeyUse.SIGNATURE)) {
      return false;
    }
    return key instanceof RSAKey ? key.size() >= RSA_BITS_MIN : key instanceof ECKey;
  }

  @Override
  public void close() {
    isClosed = true;
    Thread running = fetcher;
    if (running != null) {
      running.interrupt();
    }
  }
}
