package io.floe.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
final class ReloaderTest {
  @Test
  void loadsOnlyChangedAndValidContentsAndLogsAFailureOnce(@TempDir Path directory)
      throws Exception {
    TestCertificate old = TestCertificate.root("old");
    TestCertificate next = TestCertificate.root("new");
    Path chain = TestCertificate.file(directory, old.pem());
    Path key = TestCertificate.file(directory, old.keyPem());
    FileTime written = Files.getLastModifiedTime(key);
    List<TlsMaterial> loaded = new ArrayList<>();
    Runnable load = () -> loaded.add(TlsMaterial.load(new TlsFiles(chain, key, chain)));
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Reloader.class);
    logger.addAppender(log);
    try (Reloader reloader = new Reloader("the files", List.of(chain, key))) {
      Files.writeString(chain, old.pem());
      reloader.check(load);
      Files.writeString(chain, next.pem());
      reloader.check(load);
      reloader.check(load);
      Files.delete(key);
      reloader.check(load);
      assertThat(loaded).isEmpty();

      Files.setLastModifiedTime(Files.writeString(key, next.keyPem()), written);
      reloader.check(load);
      reloader.check(load);
    } finally {
      logger.detachAppender(log);
    }

    assertThat(loaded).map(TlsMaterial::chain).containsExactly(List.of(next.certificate()));
    assertThat(log.list)
        .filteredOn(event -> event.getLevel() == Level.WARN)
        .map(event -> event.getKeyValuePairs().toString())
        .satisfiesExactly(
            first -> assertThat(first).contains("does not match"),
            second -> assertThat(second).contains("no such file"));
  }
}
