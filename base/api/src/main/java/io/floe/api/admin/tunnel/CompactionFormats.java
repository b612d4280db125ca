package io.floe.api.admin.tunnel;

import static io.floe.api.admin.tunnel.ReportCodec.is;
import static io.floe.api.admin.tunnel.ReportCodec.items;
import static io.floe.api.admin.tunnel.ReportCodec.line;
import static io.floe.api.admin.tunnel.ReportCodec.list;
import static io.floe.api.admin.tunnel.ReportCodec.unknown;

import io.floe.api.admin.CompactionReport;
import io.floe.api.admin.PartitionCompaction;
import io.floe.api.admin.PartitionCompaction.Request;
import io.floe.model.metadata.CompactionState.Pass;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The text formats of `floe:compaction:TOPIC`, under the rules of [ReportCodec].
///
/// ```
/// report  sparse TAB index,… LF
///         { partition TAB index TAB leader TAB state TAB clean offset TAB clean bytes TAB
///           dirty bytes TAB progress TAB [finished,duration,bytes before,bytes after] TAB
///           problem TAB request=state,… LF }
/// start   REQUEST:INDEX,… or REQUEST:*
/// ```
public final class CompactionFormats {
  private CompactionFormats() {}

  /// A request for a pass.
  ///
  /// @param partitions empty for all of the topic
  public record Start(long request, Set<Integer> partitions) {
    private static final String ALL = "*";
    private static final Pattern FORM =
        Pattern.compile("([1-9]\\d{0,17}):(\\*|\\d{1,10}(?:,\\d{1,10})*+)");

    public Start {
      partitions = Set.copyOf(partitions);
    }

    public String encode() {
      return request + ":" + (partitions.isEmpty() ? ALL : list(new TreeSet<>(partitions)));
    }

    /// Errors: `IllegalArgumentException`.
    public static Start decode(String value) {
      Matcher form = FORM.matcher(value);
      if (!form.matches()) {
        throw new IllegalArgumentException(
            AdminConfigs.START + " is not REQUEST:INDEX,… or REQUEST:*, with a positive REQUEST");
      }
      String indexes = form.group(2).equals(ALL) ? "" : form.group(2);
      return new Start(Long.parseLong(form.group(1)), Set.copyOf(items(indexes, Integer::valueOf)));
    }
  }

  public static String encode(CompactionReport report) {
    StringBuilder text = new StringBuilder(line("sparse", list(new TreeSet<>(report.sparse()))));
    for (PartitionCompaction each : report.partitions()) {
      text.append(
          line(
              "partition",
              each.partition(),
              each.leader(),
              each.state(),
              each.cleanOffset(),
              each.cleanBytes(),
              each.dirtyBytes(),
              each.progress(),
              encodePass(each.lastPass()),
              Objects.toString(each.problem(), ""),
              list(each.requests().stream().map(one -> one.id() + "=" + one.state()).toList())));
    }
    return text.toString();
  }

  public static CompactionReport decode(String text) {
    List<PartitionCompaction> partitions = new ArrayList<>();
    List<Integer> sparse = List.of();
    for (String[] field : ReportCodec.lines(text)) {
      if (is(field, "sparse", 2)) {
        sparse = items(field[1], Integer::valueOf);
      } else if (is(field, "partition", 11)) {
        partitions.add(
            new PartitionCompaction(
                Integer.parseInt(field[1]),
                ReportCodec.node(field[2]),
                PartitionCompaction.State.valueOf(field[3]),
                Long.parseLong(field[4]),
                Long.parseLong(field[5]),
                Long.parseLong(field[6]),
                Double.parseDouble(field[7]),
                pass(field[8]),
                field[9].isEmpty() ? null : field[9],
                items(field[10], CompactionFormats::request)));
      } else {
        throw unknown(field);
      }
    }
    return new CompactionReport(partitions, Set.copyOf(sparse));
  }

  private static String encodePass(@Nullable Pass pass) {
    return pass == null
        ? ""
        : list(
            List.of(
                pass.finishedMillis(),
                pass.durationMillis(),
                pass.bytesBefore(),
                pass.bytesAfter()));
  }

  private static @Nullable Pass pass(String text) {
    List<Long> numbers = items(text, Long::valueOf);
    if (numbers.isEmpty()) {
      return null;
    }
    if (numbers.size() != 4) {
      throw unknown(text);
    }
    return new Pass(numbers.get(0), numbers.get(1), numbers.get(2), numbers.get(3));
  }

  private static Request request(String text) {
    String[] parts = text.split("=", -1);
    if (parts.length != 2) {
      throw unknown(text);
    }
    return new Request(
        Long.parseLong(parts[0]), PartitionCompaction.RequestState.valueOf(parts[1]));
  }
}
