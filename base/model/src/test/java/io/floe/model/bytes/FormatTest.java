package io.floe.model.bytes;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FormatTest {
  private sealed interface Shape {}

  private record Dot() implements Shape {}

  private record Line(int width, String label, List<Long> points) implements Shape {
    Line {
      if (width == 0) {
        throw new IllegalArgumentException("no width");
      }
    }
  }

  private static final Format<Shape> SHAPE =
      union(Shape.class)
          .add(1, Dot.class)
          .add(7, Line.class, U16, nullable(TEXT), list(I32, I64))
          .build();

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  @Test
  void writesAndReadsComponentsInTheirOrder() {
    Line line = new Line(3, "a", List.of(9L));
    byte[] bytes = hex("07 0003 01 0001 61 00000001 0000000000000009");

    assertThat(SHAPE.encode(line)).isEqualTo(bytes);
    assertThat(SHAPE.decode(bytes)).isEqualTo(line);
    assertThat(SHAPE.encode(new Line(3, null, List.of()))).isEqualTo(hex("07 0003 00 00000000"));
    assertThat(SHAPE.decode(hex("01"))).isEqualTo(new Dot());
    for (int length = 0; length < bytes.length; length++) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> SHAPE.decode(cut)).isInstanceOf(MalformedBytes.class);
    }
  }

  @Test
  void refusesMalformedBytes() {
    assertMalformed("02", "unknown type 2 of Shape");
    assertMalformed("01 00", "1 bytes too many");
    assertMalformed("07 0000 00 00000000", "no width");
    assertMalformed("07 0003 00 7fffffff 00", "elements of at least 8 bytes");
  }

  private static void assertMalformed(String bytes, String message) {
    assertThatThrownBy(() -> SHAPE.decode(hex(bytes)))
        .isInstanceOf(MalformedBytes.class)
        .hasMessageContaining(message);
  }

  @Test
  void refusesADeclarationThatDoesNotMatchItsType() {
    assertThatThrownBy(() -> record(Line.class, U16, TEXT)).hasMessageContaining("3 components");
    assertThatThrownBy(() -> record(Line.class, I64, TEXT, list(I32, I64)))
        .hasMessageContaining("width is no Long");
    assertThatThrownBy(() -> union(Shape.class).add(1, Dot.class).build())
        .hasMessageContaining("Line has no format");
    assertThatThrownBy(() -> union(Shape.class).add(1, Dot.class).add(2, Dot.class))
        .hasMessageContaining("twice");
  }
}
