package io.floe.bench.tables;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;

/// The records of `floe bench tables`: orders of twelve fields and about 230 bytes, framed as
/// Confluent's serializers frame them.
public enum OrderFormat {
  AVRO("Avro", 5),
  /// Its frame ends with the index of the message, 0.
  PROTOBUF("Protobuf", 6);

  enum Kind {
    LONG,
    DOUBLE,
    STRING
  }

  record Field(String name, Kind kind, Function<SplittableRandom, Object> value) {}

  static final List<Field> FIELDS =
      List.of(
          new Field("id", Kind.LONG, random -> random.nextLong(1L << 40)),
          new Field("customer", Kind.LONG, random -> random.nextLong(1_000_000)),
          new Field("quantity", Kind.LONG, random -> random.nextLong(1, 20)),
          new Field("price", Kind.DOUBLE, random -> random.nextInt(100_000) / 100.0),
          new Field("weight", Kind.DOUBLE, SplittableRandom::nextDouble),
          new Field(
              "session",
              Kind.STRING,
              random -> new UUID(random.nextLong(), random.nextLong()).toString()),
          text("status", "status-", 5),
          text("country", "country-", 200),
          text("product", "product-", 50_000),
          text("street", "Harbour Street ", 1_000),
          text("page", "/shop/catalog/kitchen/offers?campaign=", 1_000_000),
          text("note", "Please leave the parcel with the neighbour at number ", 10_000));

  public static final int ALL_FIELDS = FIELDS.size();

  private final String title;
  final int frameBytes;

  OrderFormat(String title, int frameBytes) {
    this.title = title;
    this.frameBytes = frameBytes;
  }

  public String title() {
    return title;
  }

  private static Field text(String name, String prefix, int distinct) {
    return new Field(name, Kind.STRING, random -> prefix + random.nextInt(distinct));
  }

  /// The schema of the first `fields` fields.
  public String schema(int fields) {
    StringJoiner schema =
        this == AVRO
            ? new StringJoiner(",", "{'type':'record','name':'Order','fields':[", "]}")
            : new StringJoiner(" ", "syntax = 'proto3'; message Order { ", " }");
    for (int i = 0; i < fields; i++) {
      Field field = FIELDS.get(i);
      String type = field.kind.name().toLowerCase(Locale.ROOT);
      schema.add(
          this == AVRO
              ? "{'name':'%s','type':'%s'}".formatted(field.name, type)
              : "%s %s = %s;".formatted(type.replace("long", "int64"), field.name, i + 1));
    }
    return schema.toString().replace('\'', '"');
  }

  /// Random values of [#schema], the same in every run.
  public Supplier<byte[]> values(int schemaId, int fields) {
    SplittableRandom random = new SplittableRandom(1);
    byte[] frame = ByteBuffer.allocate(frameBytes).putInt(1, schemaId).array();
    return () -> {
      var bytes = new ByteArrayOutputStream(256);
      bytes.writeBytes(frame);
      try {
        if (this == AVRO) {
          write(EncoderFactory.get().directBinaryEncoder(bytes, null), fields, random);
        } else {
          write(CodedOutputStream.newInstance(bytes, 256), fields, random);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes.toByteArray();
    };
  }

  private static void write(BinaryEncoder out, int fields, SplittableRandom random)
      throws IOException {
    for (int i = 0; i < fields; i++) {
      switch (FIELDS.get(i).value.apply(random)) {
        case Long value -> out.writeLong(value);
        case Double value -> out.writeDouble(value);
        case Object value -> out.writeString((String) value);
      }
    }
  }

  private static void write(CodedOutputStream out, int fields, SplittableRandom random)
      throws IOException {
    for (int i = 0; i < fields; i++) {
      switch (FIELDS.get(i).value.apply(random)) {
        case Long value -> out.writeInt64(i + 1, value);
        case Double value -> out.writeDouble(i + 1, value);
        case Object value -> out.writeString(i + 1, (String) value);
      }
    }
    out.flush();
  }
}
