package io.floe.bench.report;

import java.util.List;
import java.util.Locale;

/// Draws results as SVG, for the documentation. A chart is a grid of panels, each with its own
/// scale from zero.
public final class Chart {
  private static final int WIDTH = 860;
  private static final int TITLE_HEIGHT = 40;
  private static final int HEADING_HEIGHT = 26;
  private static final int BAR_HEIGHT = 20;
  private static final int LABEL_WIDTH = 150;
  private static final int BAR_WIDTH = 200;
  private static final String OWN = "#0b6bcb";
  private static final String OTHER = "#9aa5b1";

  private final StringBuilder body = new StringBuilder();

  private Chart(String title) {
    text(12, 24, "font-size='16' font-weight='bold'", title);
  }

  /// A panel for each list: a bar for each series' median, with a line from its smallest to its
  /// largest round. The first series of a panel is highlighted.
  public static String bars(String title, List<List<Series>> panels) {
    Chart chart = new Chart(title);
    int rows = panels.stream().mapToInt(List::size).max().orElse(0);
    int panelHeight = HEADING_HEIGHT + rows * BAR_HEIGHT + 10;
    for (int i = 0; i < panels.size(); i++) {
      chart.barPanel(12 + i % 2 * WIDTH / 2, TITLE_HEIGHT + i / 2 * panelHeight, panels.get(i));
    }
    return chart.svg(TITLE_HEIGHT + (panels.size() + 1) / 2 * panelHeight);
  }

  private void barPanel(int left, int top, List<Series> bars) {
    Series first = bars.getFirst();
    text(left, top + 16, "font-weight='bold'", first.workload() + ": " + first.quantity());
    double scale =
        BAR_WIDTH / ceiling(bars.stream().mapToDouble(s -> s.spread().max()).max().orElse(0));
    for (int i = 0; i < bars.size(); i++) {
      Spread spread = bars.get(i).spread();
      int x = left + LABEL_WIDTH;
      int y = top + HEADING_HEIGHT + i * BAR_HEIGHT;
      text(x - 6, y + 12, "text-anchor='end'", bars.get(i).contender());
      add(
          "<rect x='%d' y='%d' width='%.1f' height='15' fill='%s'/>",
          x, y, spread.median() * scale, i == 0 ? OWN : OTHER);
      add(
          "<path d='M%.1f %.1fH%.1f' stroke='#1f2933'/>",
          x + spread.min() * scale, y + 7.5, x + spread.max() * scale);
      text(x + spread.max() * scale + 6, y + 12, "", Table.number(spread.median()));
    }
  }

  /// The smallest round number that is at least the value.
  static double ceiling(double value) {
    if (value <= 0) {
      return 1;
    }
    double step = Math.pow(10, Math.floor(Math.log10(value))) / 5;
    return Math.ceil(value / step) * step;
  }

  private void text(double x, double y, String attributes, String text) {
    String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
    add("<text x='%.1f' y='%.1f' %s>%s</text>", x, y, attributes, escaped);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private void add(String format, Object... values) {
    body.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  private String svg(int height) {
    return """
    <svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %1$d %2$d' width='%1$d' height='%2$d' \
    font-family='sans-serif' font-size='12' fill='#1f2933'>
    <rect width='100%%' height='100%%' fill='white'/>
    %3$s</svg>
    """
        .formatted(WIDTH, height, body);
  }
}
