package io.floe.model.bytes;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.codedOrNull;
import static io.floe.model.bytes.Formats.implied;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullAs;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.since;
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

  private record Pair(int left, int right) {}

  private enum Side {
    LEFT,
    RIGHT
  }

  @Test
  void storesANamedFieldOutOfOrder() {
    Format<Pair> swapped = record(Pair.class, U8.named("right"), U16);

    assertThat(swapped.encode(new Pair(1, 2))).isEqualTo(hex("02 0001"));
    assertThat(swapped.decode(hex("02 0001"))).isEqualTo(new Pair(1, 2));
    assertThatThrownBy(() -> record(Pair.class, U8.named("middle"), U8))
        .hasMessageContaining("middle is unknown");
  }

  @Test
  void writesTheFirstCodeWhoseImpliedFieldsMatch() {
    Format<Line> plain = record(Line.class, U8, implied(null), implied(List.of()));
    Format<Shape> shapes =
        union(Shape.class)
            .add(1, Dot.class)
            .add(2, plain)
            .add(3, Line.class, U8, nullable(TEXT), list(U8, I64))
            .build();
    Line labelled = new Line(5, "a", List.of());

    assertThat(shapes.encode(new Line(5, null, List.of()))).isEqualTo(hex("02 05"));
    assertThat(shapes.decode(hex("02 05"))).isEqualTo(new Line(5, null, List.of()));
    assertThat(shapes.encode(labelled)).isEqualTo(hex("03 05 01 0001 61 00"));
    assertThatThrownBy(() -> plain.encode(labelled)).hasMessage("a would be read as null");
    assertThatThrownBy(() -> union(Shape.class).add(1, Dot.class).add(2, plain).build())
        .hasMessageContaining("Line has no format for all its values");
  }

  @Test
  void anAddedFieldIsStoredFromItsVersionOnAndNeverDropped() {
    Format<Pair> pair = record(Pair.class, U8, since(2, U8, 9));

    for (String bytes : List.of("01 05", "02 05 09")) {
      ByteReader in = new ByteReader(hex(bytes));
      ByteWriter out = new ByteWriter().writeVersion(in.readVersion());
      assertThat(pair.readToEnd(in)).isEqualTo(new Pair(5, 9));
      assertThat(pair.write(out, new Pair(5, 9)).toBytes()).isEqualTo(hex(bytes));
    }
    assertThatThrownBy(() -> pair.write(new ByteWriter().writeVersion(1), new Pair(5, 6)))
        .hasMessage("6 would be read as 9");
  }

  @Test
  void storesConstantsAndNullAsCodes() {
    Format<Side> side = coded(Side.class, each -> each == Side.LEFT ? 4 : 7);
    Format<Side> optional = codedOrNull(Side.class, each -> each == Side.LEFT ? 4 : 7);

    assertThat(side.encode(Side.RIGHT)).isEqualTo(hex("07"));
    assertThat(optional.decode(hex("04"))).isEqualTo(Side.LEFT);
    assertThat(optional.encode(null)).isEqualTo(hex("00"));
    assertThat(optional.decode(hex("00"))).isNull();
    assertThat(nullAs(3, U8).encode(null)).isEqualTo(hex("03"));
    assertThat(nullAs(3, U8).decode(hex("03"))).isNull();
    assertThatThrownBy(() -> side.decode(hex("00")))
        .isInstanceOf(MalformedBytes.class)
        .hasMessage("unknown code 0 of Side");
  }
}
