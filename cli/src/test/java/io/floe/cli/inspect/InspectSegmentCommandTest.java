package io.floe.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import io.floe.storage.BatchRun;
import io.floe.storage.SegmentSpec;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.inspect.SegmentInspection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InspectSegmentCommandTest {
  private static final String REDRAW = "\r\u001b[K";

  @TempDir private Path directory;

  /// What a person sees who has both outputs on one terminal.
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

  private final InspectSegmentCommand command = new InspectSegmentCommand();

  @BeforeEach
  void makeFiles() throws IOException {
    for (int file = 1; file <= 3; file++) {
      BatchBuilder builder = new BatchBuilder(Compression.NONE, 1 << 20);
      builder.begin(0);
      builder.append(1, null, ByteBuffer.allocate(100));
      ByteBuffer batch = builder.build();
      byte[] bytes = new byte[batch.remaining()];
      batch.get(bytes);
      Files.write(directory.resolve(file + ".log"), bytes);
    }
    command.path = directory;
  }

  private String inspect(boolean isTerminal) throws IOException {
    Terminal terminal =
        new Terminal(new PrintStream(screen, false, StandardCharsets.UTF_8), isTerminal);
    int exitCode =
        command.inspect(SegmentInspection.find(directory), new StandardOutput(screen), terminal);
    assertThat(exitCode).isEqualTo(ExitCodes.OK);
    return screen.toString(StandardCharsets.UTF_8);
  }

  @Test
  void showsHowFarItIsAndWipesThatBeforeItSaysWhatItFound() throws IOException {
    assertThat(inspect(true))
        .startsWith(REDRAW + "verified 0 of 3 files, 0 MiB" + REDRAW + directory.resolve("1.log"))
        .endsWith("\n3 files, none damaged\n");
  }

  @Test
  void showsNoProgressWithoutATerminal() throws IOException {
    assertThat(inspect(false)).doesNotContain(REDRAW).startsWith(directory.toString());
  }

  @Test
  void showsTheLogAppendTimeOfBatchesAndRecords() throws IOException {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1 << 10)
            .logAppendTime(777)
            .append(1, null, null)
            .build();
    byte[] bytes = new byte[batch.remaining()];
    batch.get(bytes);
    Files.write(directory.resolve("1.log"), bytes);
    command.isBatches = true;
    command.isRecords = true;
    command.isJson = true;
    assertThat(inspect(false))
        .contains(
            "\"timestampType\":\"LogAppendTime\"",
            "\"timestampType\":\"CreateTime\"",
            "\"timestamp\":777");
  }

  @Test
  void showsAMarkerAsItsDecisionAndNotAsARecord() throws IOException {
    command.path = directory.resolve("1.log");
    Files.write(command.path, MarkerBatch.build(7, (short) 2, false, 3, 0).array());
    command.isBatches = true;
    command.isRecords = true;
    assertThat(inspectFile())
        .contains("  id 7 epoch 2, abort marker\n")
        .contains("producer id 7 epoch 2, abort marker, coordinator epoch 3\n")
        .doesNotContain("key");
    command.isJson = true;
    assertThat(inspectFile())
        .contains(
            "\"baseSequence\":-1,\"kind\":\"abort\"}",
            "{\"type\":\"marker\",\"offset\":0,\"timestamp\":0,\"kind\":\"abort\",\"producerId\":7,")
        .doesNotContain("\"record\"");
  }

  @Test
  void showsARewrittenSegmentAndCountsItsRecordsNotItsOffsets() throws IOException {
    command.path = directory.resolve("1.log");
    ByteBuffer batch = new BatchBuilder(Compression.NONE, 0).begin(10).epoch(4).buildEmpty(25);
    byte[] bytes = new byte[batch.remaining()];
    batch.get(0, bytes);
    Files.write(command.path, bytes);
    PartitionId partition = new PartitionId(new TopicId(new UUID(1, 2)), 0);
    SegmentSpec spec = SegmentSpec.rewritten(new SegmentId(1), partition, 10, 3);
    long digest = BatchRun.verify(batch, 10, 4, ChainDigest.start(1)).digest();
    SegmentFooter footer =
        new SegmentFooter(spec, 35, batch.remaining(), digest, -1, new SparseIndex(), new byte[0]);
    Files.write(directory.resolve("1.footer"), footer.encode());
    assertThat(inspectFile())
        .containsPattern(" 10 +0 +4 +none\n")
        .contains("epoch 3 or later, rewritten by compaction");
    command.isJson = true;
    assertThat(inspectFile()).contains("\"count\":25,\"records\":0", "\"rewritten\":true");
  }

  private String inspectFile() {
    screen.reset();
    Terminal terminal = new Terminal(new PrintStream(screen, false, StandardCharsets.UTF_8), false);
    assertThat(command.inspect(List.of(command.path), new StandardOutput(screen), terminal))
        .isEqualTo(ExitCodes.OK);
    return screen.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aListingIsItsOwnProgress() throws IOException {
    command.isBatches = true;
    assertThat(inspect(true)).doesNotContain(REDRAW).contains("producer");
  }
}
