package io.floe.bench.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Everything that one run found.
///
/// @param benchmark which one it was
/// @param command the arguments after `floe bench`
/// @param isMeasurement false for a quick run, whose numbers show only that everything works
/// @param settings what was done, for a reader who wants to do it again
/// @param notes what a reader must know about the conditions; the table starts with them
public record Report(
    String benchmark,
    String command,
    boolean isMeasurement,
    Machine machine,
    Map<String, String> settings,
    List<Series> series,
    List<Ratio> ratios,
    List<Limit> limits,
    List<String> notes) {
  /// Ends the note about a warm-up that was too short.
  public static final String COLD = "It is still cold: do not quote this run";

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS);

  public Report {
    settings = Map.copyOf(settings);
    series = List.copyOf(series);
    ratios = List.copyOf(ratios);
    limits = List.copyOf(limits);
    notes = List.copyOf(notes);
  }

  /// Without notes.
  public Report(
      String benchmark,
      String command,
      boolean isMeasurement,
      Machine machine,
      Map<String, String> settings,
      List<Series> series,
      List<Ratio> ratios,
      List<Limit> limits) {
    this(benchmark, command, isMeasurement, machine, settings, series, ratios, limits, List.of());
  }

  /// With this note before the others.
  public Report withNote(String note) {
    List<String> all = Stream.concat(Stream.of(note), notes.stream()).toList();
    return new Report(
        benchmark, command, isMeasurement, machine, settings, series, ratios, limits, all);
  }

  public boolean areTargetsMet() {
    return ratios.stream().allMatch(Ratio::isMet) && limits.stream().allMatch(Limit::isMet);
  }

  public static Report readJson(Path file) throws IOException {
    return JSON.readValue(file.toFile(), Report.class);
  }

  public void writeJson(Path file) throws IOException {
    Path parent = file.toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    Files.writeString(file, JSON.writeValueAsString(this) + "\n");
  }
}
