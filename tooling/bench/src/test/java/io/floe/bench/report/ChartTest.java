package io.floe.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

final class ChartTest {
  private static Document parse(String svg) throws Exception {
    return DocumentBuilderFactory.newInstance()
        .newDocumentBuilder()
        .parse(new InputSource(new StringReader(svg)));
  }

  private static String attribute(Document chart, String element, int index, String name) {
    return chart
        .getElementsByTagName(element)
        .item(index)
        .getAttributes()
        .getNamedItem(name)
        .getNodeValue();
  }

  @Test
  void barsAreAsLongAsTheMediansAndTextStaysText() throws Exception {
    Series own = new Series("bulk", "Floe", "records/s", List.of(10.0, 50.0, 60.0));
    Series other = new Series("bulk", "<a> & 100%", "records/s", List.of(100.0));
    Document chart = parse(Chart.bars("One node", List.of(List.of(own, other))));

    assertThat(attribute(chart, "rect", 1, "width")).isEqualTo("100.0");
    assertThat(attribute(chart, "rect", 2, "width")).isEqualTo("200.0");
    assertThat(chart.getDocumentElement().getTextContent()).contains(other.contender());
  }
}
