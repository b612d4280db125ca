package io.floe.bench.figures;

import io.floe.bench.report.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Fills the manual's tables from the templates in `docs/evidence/benchmarks/tables.txt`.
final class FigureTables {
  private static final Pattern TEMPLATE = Pattern.compile("(?m)^\\[([\\w-]+)]\n((?:.+\n)+)");
  private static final Pattern TABLE = Pattern.compile("(<!-- figures:(\\S+) -->\n)(?:\\|.*\n)*");
  private static final Pattern FIGURE = Pattern.compile("\\{(\\S+) ([\\w-]+): ([^}]+)}");

  private final Map<String, String> templates;
  private final Map<String, ReportFigures> reports = new TreeMap<>();
  private final Set<String> unusedTemplates;
  private final Set<String> unusedReports;

  FigureTables(String templates, Map<String, Report> reports) {
    this.templates =
        TEMPLATE
            .matcher(templates)
            .results()
            .collect(Collectors.toMap(each -> each.group(1), each -> each.group(2)));
    reports.forEach((name, report) -> this.reports.put(name, new ReportFigures(name, report)));
    unusedTemplates = new TreeSet<>(this.templates.keySet());
    unusedReports = new TreeSet<>(reports.keySet());
  }

  /// Replaces the table after each marker of a page.
  String fill(String page) {
    return TABLE
        .matcher(page)
        .replaceAll(each -> Matcher.quoteReplacement(each.group(1) + table(each.group(2))));
  }

  /// The templates, reports and missed targets that are on none of the filled pages.
  List<String> notShown() {
    List<String> all = new ArrayList<>();
    unusedTemplates.forEach(name -> all.add("the template " + name));
    unusedReports.forEach(name -> all.add("the report " + name));
    reports.values().forEach(each -> all.addAll(each.missesNotShown()));
    return all;
  }

  private String table(String name) {
    String template = templates.get(name);
    if (template == null) {
      throw new IllegalArgumentException("there is no template " + name);
    }
    unusedTemplates.remove(name);
    String runs =
        reports.values().stream().map(ReportFigures::run).collect(Collectors.joining("\n"));
    String table = FIGURE.matcher(template).replaceAll(this::figure).replace("{runs}", runs);
    if (table.contains("{")) {
      throw new IllegalArgumentException("the template " + name + " has a malformed figure");
    }
    return table;
  }

  private String figure(MatchResult figure) {
    ReportFigures report = reports.get(figure.group(2));
    if (report == null) {
      throw new IllegalArgumentException("there is no report " + figure.group(2));
    }
    unusedReports.remove(figure.group(2));
    return report.print(figure.group(1), List.of(figure.group(3).split("; ", -1)));
  }
}
