package io.floe.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.jobs.Jobs;
import io.floe.api.metrics.Metric;
import io.floe.model.NodeId;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.AuditFiles;
import io.floe.security.ReportedValues;
import io.floe.security.settings.AuditSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class AuditLogTest {
  private static final Caller ALICE = new Caller("User:alice", "10.0.0.1", "kafka", "app");
  private static final int FILE_BYTES = 64 * 1024;

  @TempDir Path dataDir;
  private final Jobs jobs = new Jobs(Thread::new);
  private Path changes;
  private Path access;
  private AuditLog log;
  private NodeAudit audit;

  @BeforeEach
  void start() {
    changes = dataDir.resolve("audit").resolve(AuditLog.CHANGES_FILE);
    access = changes.resolveSibling(AuditLog.ACCESS_FILE);
    log =
        AuditLog.start(
            jobs,
            new NodeId(3),
            new AuditSettings(true, null, FILE_BYTES, 2, Duration.ofHours(1)),
            dataDir);
    audit = new NodeAudit(log::record);
  }

  @AfterEach
  void stop() {
    log.close();
  }

  private void deleteTopic(String name) {
    audit.change(ALICE, "delete-topic", Resource.topic(name), true, "");
  }

  private double dropped() {
    return ReportedValues.of(log, Metric.AUDIT_DROPPED_TOTAL);
  }

  @Test
  void aStopWritesEverythingToPrivateFiles() throws IOException {
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty(); // The node stops first.
    deleteTopic("orders");
    for (int i = 0; i < 3; i++) {
      audit.loginFailed(ALICE, "PLAIN", "wrong password");
    }
    log.close();

    assertThat(
            Files.readString(changes).replaceFirst("\\d{4}-\\d\\d-\\d\\dT[\\d:]{8}\\.\\d{3}Z", "T"))
        .isEqualTo(
            """
            {"time":"T","node":3,"event":"change","principal":"User:alice","address":"10.0.0.1",\
            "listener":"kafka","clientId":"app","operation":"delete-topic","resourceType":"topic",\
            "resource":"orders","outcome":"succeeded","count":1}
            """);
    assertThat(AuditFiles.read(access))
        .extracting(event -> event.get("count"))
        .containsExactly(1L, 2L);
    assertThat(ReportedValues.of(audit, Metric.AUTHENTICATION_FAILURES_TOTAL, "kafka"))
        .isEqualTo(3);
    for (Path file : List.of(changes, access)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
    }
  }

  @Test
  void usersTextStaysText() throws IOException {
    String hostile = "\"}\n{\"event\":\"change\"\\ \u001b[2J\u0085\u2028\u202e\ud800 é😀";
    audit.login(new Caller(hostile, "", "", "x".repeat(30_000)), "PLAIN");
    log.close();

    assertThat(Files.readString(access).stripTrailing())
        .doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Zl}]");
    assertThat(AuditFiles.read(access).getFirst())
        .containsEntry("principal", hostile)
        .containsEntry("clientId", "x".repeat(AuditEvent.NAME_CHARS_MAX) + "…");
  }

  @Test
  void aFloodRotatesOnlyItsOwnFilesAndMarksItsGap() throws IOException {
    deleteTopic("before");
    for (int i = 0; i < AuditQueue.DISTINCT_MAX + 5; i++) {
      audit.denial(ALICE, "read", ResourceType.TOPIC, "t" + i, AuditEvent.Outcome.DENIED);
    }
    deleteTopic("after");
    log.close();

    assertThat(AuditFiles.read(changes))
        .extracting(event -> event.get("resource"))
        .containsExactly("before", "after");
    try (Stream<Path> listed = Files.list(changes.getParent())) {
      assertThat(listed.toList())
          .allMatch(file -> file.toFile().length() <= FILE_BYTES)
          .extracting(file -> file.getFileName().toString())
          .containsExactlyInAnyOrder(
              "changes.jsonl", "access.jsonl", "access.jsonl.1", "access.jsonl.2");
    }
    List<Map<String, Object>> kept = new ArrayList<>();
    for (String suffix : List.of(".2", ".1", "")) {
      kept.addAll(AuditFiles.read(Path.of(access + suffix)));
    }
    assertThat(
            kept.stream()
                .map(event -> event.get("resource"))
                .filter(Objects::nonNull)
                .map(name -> Integer.valueOf(name.toString().substring(1)))
                .toList())
        .isSorted()
        .endsWith(AuditQueue.DISTINCT_MAX - 1);
    assertThat(
            kept.stream()
                .filter(event -> event.get("event").equals("dropped"))
                .mapToLong(event -> (Long) event.get("count"))
                .sum())
        .isEqualTo(5);
    assertThat(dropped()).isEqualTo(5);
  }

  @Test
  void aFullDiskDropsEventsUntilThereIsSpaceAgain() throws Exception {
    Files.createDirectories(changes.getParent());
    // Every write to this device fails with ENOSPC.
    Files.createSymbolicLink(changes, Path.of("/dev/full"));
    deleteTopic("lost");
    while (dropped() == 0) {
      Thread.sleep(10);
    }

    Files.delete(changes);
    deleteTopic("kept");
    log.close();

    assertThat(AuditFiles.read(changes))
        .extracting(
            event -> event.getOrDefault("resource", event.get("event")) + " " + event.get("count"))
        .containsExactlyInAnyOrder("kept 1", "dropped 1");
  }

  @Test
  void aTornLastLineSpoilsNoOther() throws IOException {
    Files.createDirectories(changes.getParent());
    Files.writeString(changes, "{\"time\":");
    deleteTopic("orders");
    log.close();

    assertThat(Files.readAllLines(changes)).hasSize(2).startsWith("{\"time\":");
  }

  @Test
  void failedLoginsGetALimitedNumberOfCleanLinesInTheNodesLog() {
    ArrayDeque<SubstituteLoggingEvent> events = new ArrayDeque<>();
    Logger logger = new EventRecordingLogger(new SubstituteLogger("test", null, true), events);
    AtomicLong nanos = new AtomicLong();
    LoginFailureLog failures = new LoginFailureLog(logger, nanos::get);
    AuditEvent failure =
        new AuditEvent(
            AuditEvent.Kind.LOGIN,
            new Caller("User:a\nb"),
            "PLAIN",
            null,
            null,
            AuditEvent.Outcome.FAILED,
            "wrong");
    for (int i = 0; i < LoginFailureLog.LINES_MAX + 5; i++) {
      failures.log(failure);
    }
    nanos.addAndGet(LoginFailureLog.INTERVAL_NANOS);
    failures.log(failure);

    List<String> lines = events.stream().map(SubstituteLoggingEvent::getMessage).toList();
    assertThat(lines).hasSize(LoginFailureLog.LINES_MAX + 1).noneMatch(line -> line.contains("\n"));
    assertThat(lines.getLast()).contains("cause=wrong", "suppressed=5");
  }
}
