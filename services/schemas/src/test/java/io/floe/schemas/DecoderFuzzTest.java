package io.floe.schemas;

import static io.floe.schemas.Examples.avro;
import static io.floe.schemas.Examples.encode;
import static io.floe.schemas.Examples.json;
import static io.floe.schemas.Examples.proto;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.floe.model.schema.SchemaFormat;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Damaged records give JSON or a reason, within a cap on the memory that each allocates.
final class DecoderFuzzTest {
  private static final int ROUNDS = Boolean.getBoolean("floe.test.full") ? 200_000 : 5_000;
  private static final long ALLOCATED_BYTES_MAX = 32 << 20;
  static final String VALUE = "{'s':'text','list':[{'s':'','list':[],'map':{}}],'map':{'k':1.5}}";

  static ParsedSchema schema(SchemaFormat format) {
    return switch (format) {
      case AVRO ->
          avro(
              "{'name':'s','type':['null','string']},{'name':'list','type':{'type':'array','items':'Order'}},"
                  + "{'name':'map','type':{'type':'map','values':'double'}},"
                  + "{'name':'nulls','type':{'type':'array','items':'null'},'default':[null]},"
                  + "{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'},'default':1},"
                  + "{'name':'d','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2},'default':'a'}");
      case PROTOBUF ->
          proto(
              "import 'google/protobuf/any.proto'; import 'google/protobuf/timestamp.proto'; message A { string s = 1; repeated A list = 2;"
                  + " map<string, double> map = 3; google.protobuf.Any any = 4; google.protobuf.Timestamp at = 5; repeated sint64 n = 6; }");
      case JSON -> json("{}");
    };
  }

  @ParameterizedTest
  @EnumSource
  void neverFailsOrAllocatesMuch(SchemaFormat format) {
    long seed = Long.getLong("floe.seed", 1);
    Random random = new Random(seed);
    ParsedSchema schema = schema(format);
    byte[] valid = encode(schema, VALUE);
    RecordDecoder decoder = new RecordDecoder(_ -> schema, _ -> 1);
    assertThat(decoder.decode(ByteBuffer.wrap(valid), null).json()).contains("text");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (int round = 0; round < ROUNDS; round++) {
      byte[] record = damaged(valid, random);
      String name = "-Dfloe.seed=" + seed + ": " + HexFormat.of().formatHex(record);
      long before = threads.getCurrentThreadAllocatedBytes();
      Decoded decoded = decoder.decode(ByteBuffer.wrap(record), null);
      assertThat(threads.getCurrentThreadAllocatedBytes() - before)
          .as(name)
          .isLessThan(ALLOCATED_BYTES_MAX);
      assertThat(decoded.json() == null).as(name).isNotEqualTo(decoded.problem() == null);
    }
  }

  /// Runs of 0xff make the huge lengths that random bytes seldom do.
  static byte[] damaged(byte[] valid, Random random) {
    byte[] record =
        Arrays.copyOf(
            valid, random.nextInt(4) == 0 ? 6 + random.nextInt(2 * valid.length) : valid.length);
    for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
      int at = 5 + random.nextInt(record.length - 5);
      if (random.nextInt(3) == 0) {
        Arrays.fill(record, at, Math.min(record.length, at + random.nextInt(10)), (byte) 0xff);
      }
      record[at] = (byte) random.nextInt();
    }
    return record;
  }
}
