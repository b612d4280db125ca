package io.floe.schemas;

import static io.floe.schemas.Examples.avro;
import static io.floe.schemas.Examples.json;
import static io.floe.schemas.Examples.proto;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.management.ThreadMXBean;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import io.floe.model.batch.RecordRules;
import io.floe.model.batch.RecordValidation;
import io.floe.model.batch.ValueCheck;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.ValueChecks;
import io.floe.schemas.format.ValueBudget;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/// What `floe.schema.validation` accepts, and what its errors say.
final class ValueChecksTest {
  private static final String SUBJECT = "t-value";

  private RegistryValueChecks checks = new RegistryValueChecks(() -> 0);
  private SchemaState state = SchemaState.EMPTY;
  private boolean isFull = true;
  private boolean isFirstAttempt;
  private boolean maySee = true;
  private boolean hasMissedSchema;
  private int id;

  private void register(String subject, ParsedSchema schema) {
    id++;
    state = state.apply(new SchemaChange.Register(subject, schema.stored(), id, id));
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }

  private static ByteBuffer framed(int id, byte... payload) {
    return ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).flip();
  }

  private ByteBuffer guid(int of) {
    return ByteBuffer.wrap(hex("01" + SchemaGuids.of(state, of).toString().replace("-", "")));
  }

  private static List<RecordHeader> headers(ByteBuffer... values) {
    return Stream.of(values).map(each -> new RecordHeader("__value_schema_id", each)).toList();
  }

  private static BatchBuilder builder() {
    return new BatchBuilder(Compression.NONE, Integer.MAX_VALUE);
  }

  private List<RecordValidation.RecordError> errors(ByteBuffer batch) {
    try (ValueCheck check =
        checks.open(
            new ValueChecks.Request(
                state, List.of("a", SUBJECT), isFull, isFirstAttempt, _ -> maySee))) {
      var result = RecordValidation.check(batch, 0, RecordRules.NONE, check);
      hasMissedSchema = check.hasMissedSchema();
      return result instanceof RecordValidation.Invalid invalid ? invalid.errors() : List.of();
    }
  }

  /// Empty for a valid value.
  private String problem(ByteBuffer value, ByteBuffer... headers) {
    var errors = errors(builder().append(1, null, value, headers(headers)).build());
    return errors.isEmpty() ? "" : errors.getFirst().message();
  }

  private String ofHex(String payload) {
    return problem(framed(id, hex(payload)));
  }

  private String ofJson(String payload) {
    return problem(framed(id, Examples.quoted(payload).getBytes(UTF_8)));
  }

  private static ByteBuffer plain(String json) {
    return ByteBuffer.wrap(Examples.quoted(json).getBytes(UTF_8));
  }

  private static ByteBuffer repeated(int count, ByteBuffer value) {
    BatchBuilder builder = builder();
    for (int i = 0; i < count; i++) {
      builder.append(1, null, value.duplicate());
    }
    return builder.build();
  }

  @Test
  void needsASchemaOfTheSubjectsInThePrefixOrTheLastHeader() {
    isFull = false;
    register(SUBJECT, avro(""));
    register("t-value2", json("{}"));
    assertThat(problem(null)).as("a tombstone").isEmpty();
    assertThat(problem(framed(1, hex("ff")))).isEmpty();
    assertThat(problem(guid(1))).isEmpty();
    assertThat(problem(framed(2), guid(2), guid(1))).isEmpty();
    assertThat(problem(ByteBuffer.allocate(0), framed(1))).isEmpty();
    assertThat(problem(framed(1), guid(2), null)).isEmpty();

    assertThat(problem(framed(2)))
        .isEqualTo("the value's schema 2 is not registered under subject a or t-value");
    assertThat(problem(framed(1), guid(1), guid(2))).contains("is not registered");
    assertThat(problem(framed(1), guid(1).putLong(1, 0))).contains("is not registered");
    assertThat(problem(framed(1), guid(1).limit(16))).contains("neither an id nor a GUID");
    assertThat(List.of(framed(1).limit(4), framed(-1), framed(0), ByteBuffer.allocate(0)))
        .allMatch(value -> problem(value).contains("names no schema"));
    assertThat(errors(repeated(500, framed(9)))).hasSize(BatchValueCheck.PROBLEMS_MAX);
  }

  @Test
  void checksAValueWithoutAnIdAgainstTheLatestJsonSchemaOfTheFirstSubjectWithOne() {
    register("a", avro(""));
    assertThat(problem(plain("{}"))).contains("names no schema", "have no JSON Schema");
    register(SUBJECT, json("{'required':['old']}"));
    register(SUBJECT, json("{'required':['new']}"));
    register(SUBJECT, avro("{'name':'n','type':'int'}"));
    assertThat(problem(plain("{'new':1}"))).isEmpty();
    assertThat(problem(plain("{'old':1}")))
        .isEqualTo(
            "the value names no schema, and does not match the topic's latest JSON Schema, id 3: required property 'new' not found");
    assertThat(problem(plain("{'new':1}"), plain("x"))).contains("neither an id nor a GUID");

    state = state.apply(new SchemaChange.Delete(SUBJECT, 3, false));
    assertThat(problem(plain("{'old':1}"))).isEmpty();
    register("a", json("{'required':['first']}"));
    assertThat(problem(plain("{'old':1}"))).contains("'first'");
    maySee = false;
    assertThat(problem(plain("{}"))).contains("DESCRIBE").doesNotContain("first", "5");
    isFull = false;
    assertThat(problem(plain("{'first':1}"))).contains("names no schema");
  }

  @Test
  void asksForANewerRegistryBeforeItRefusesJsonWithoutAnId() {
    isFirstAttempt = true;
    assertThat(errors(repeated(3, plain("{}")))).hasSize(1);
    assertThat(hasMissedSchema).as("without a schema").isTrue();
    register(SUBJECT, json("{'required':['n']}"));
    assertThat(errors(repeated(3, plain("{}")))).hasSize(1);
    assertThat(hasMissedSchema).as("with another schema").isTrue();
    assertThat(errors(repeated(3, plain("{'n':1}")))).isEmpty();
    assertThat(hasMissedSchema).isFalse();
    assertThat(errors(repeated(3, plain("text")))).hasSize(3);
    assertThat(hasMissedSchema).as("no schema allows it").isFalse();
    isFirstAttempt = false;
    assertThat(errors(repeated(3, plain("{}")))).hasSize(3);
  }

  @Test
  void refusesConnectsEnvelopeWhichATableWouldReadByAnotherSchema() {
    register(SUBJECT, json("{}"));
    assertThat(List.of("{'type':'string'}", "null"))
        .allMatch(
            schema ->
                problem(plain("{'schema':" + schema + ",'payload':1}"))
                    .contains("schemas.enable=false"));
    assertThat(problem(plain("{'schema':'v1','payload':1}"))).isEmpty();
    assertThat(problem(plain("{'schema':null,'payload':1,'more':2}"))).isEmpty();
    assertThat(ofJson("{'schema':null,'payload':1}")).isEmpty();
  }

  @Test
  void valuesWithoutAnIdShareTheBatchsBudget() {
    register(SUBJECT, json("{'allOf':[{'items':{'$ref':'#'}},{'items':{'$ref':'#'}}]}"));
    assertThat(errors(repeated(2, plain("[".repeat(22) + "]".repeat(22)))))
        .containsExactly(new RecordValidation.RecordError(0, ValueCheck.TOO_MUCH_WORK));
  }

  @Test
  void acceptsALongTextUnderARepeatedGroup() {
    for (String pattern : List.of("^(.|\\\\n)*$", "^(?:[a-z ]|\\\\r?\\\\n)+$")) {
      register(SUBJECT, json("{'pattern':'" + pattern + "'}"));
      assertThat(ofJson("'" + "some text\\n".repeat(1_000) + "'")).isEmpty();
      assertThat(ofJson("'" + "some text\\n".repeat(105_000) + "'")).isEmpty();
      assertThat(ofJson("'" + "some text\\n".repeat(1_000) + "\\r'")).contains("regex pattern");
    }
  }

  @Test
  void refusesWithoutLoggingIfAPatternCannotBeEvaluated() {
    Logger logger = (Logger) LoggerFactory.getLogger("com.networknt");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      register(SUBJECT, json("{'not':{'anyOf':[{'pattern':'('}]}}"));
      assertThat(ofJson("'a'"))
          .endsWith(": pattern ( is not a regular expression: a group is not closed");
      register(SUBJECT, json("{'pattern':'^(.*a){20}b'}"));
      assertThat(ofJson("'" + "a".repeat(60) + "'")).isEqualTo(ValueCheck.TOO_MUCH_WORK);
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list).noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.WARN));
  }

  @Test
  void takesAvroBytesWithOrWithoutTheirLength() {
    ParsedSchema bytes = Examples.parse(SchemaFormat.AVRO, "'bytes'");
    register(SUBJECT, bytes);
    Map.of("616263", "YWJj", "06616263", "YWJj", "", "", "00", "", "ff", "/w==", "040261", "AmE=")
        .forEach(
            (payload, base64) -> {
              assertThat(ofHex(payload)).isEmpty();
              assertThat(Examples.decode(bytes, payload)).isEqualTo("'" + base64 + "'");
              assertThat(bytes.shapeReader().read(hex(payload), new ValueBudget(100)).value())
                  .isEqualTo(ByteBuffer.wrap(Base64.getDecoder().decode(base64)));
            });
    assertThat(Examples.encode(bytes, "'YWJj'")).isEqualTo(hex("0000000007 06616263"));
    assertThat(Examples.encode(bytes, "'AmE='")).isEqualTo(hex("0000000007 040261"));
  }

  @Test
  void aVersionCountsUntilItIsDeletedPermanently() {
    register(SUBJECT, avro(""));
    ByteBuffer guid = guid(1);
    state = state.apply(new SchemaChange.Delete(SUBJECT, 1, false));
    assertThat(problem(framed(1)) + problem(guid.duplicate())).isEmpty();
    state = state.apply(new SchemaChange.Delete(SUBJECT, 1, true));
    isFirstAttempt = true;
    assertThat(List.of(problem(framed(1)), problem(guid)))
        .allMatch(each -> each.contains("not registered"));
  }

  @Test
  void tellsAProducerWithoutRightsNothingAboutSubjectsOrFields() {
    register("other", json("{}"));
    register(SUBJECT, json("{'required':['secret']}"));
    maySee = false;
    assertThat(ofJson("{}")).contains("does not match schema 2").doesNotContain("secret");
    assertThat(problem(framed(1)))
        .isEqualTo(problem(framed(9)).replace('9', '1'))
        .doesNotContain(SUBJECT);
  }

  @Test
  void checksIdsAndKnownGuidsWithoutAllocatingForARecord() {
    isFull = false;
    id = 1_000;
    register(SUBJECT, avro(""));
    register(SUBJECT, json("{}"));
    BatchBuilder builder = builder();
    ByteBuffer guid = guid(id);
    for (int i = 0; i < 30_000; i++) {
      builder.append(
          1, null, framed(id - i % 2), i % 3 == 0 ? headers(guid.duplicate()) : List.of());
    }
    ByteBuffer batch = builder.build();
    isFirstAttempt = true;
    assertThat(errors(batch)).as("a network thread searches for no GUID").hasSize(1);
    isFirstAttempt = false;
    assertThat(errors(batch)).isEmpty();
    isFirstAttempt = true;
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    var errors = errors(batch);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(30_000);
    assertThat(errors).isEmpty();
  }

  @Test
  void namesTheFieldAndTheRuleInAvro() {
    register(
        SUBJECT,
        avro(
            "{'name':'n','type':'int'},{'name':'tags','type':{'type':'array','items':['null','string','Order']}},"
                + "{'name':'on','type':{'type':'map','values':'boolean'}}"));
    assertThat(ofHex("ffffffff0f 04 00 020261 00 02 026b 01 00")).isEmpty();
    assertThat(ofHex("02 0102 00 00 00")).as("a block with its size").isEmpty();
    assertThat(ofHex("02 0104 00 00 00")).endsWith("at /tags: a block claims 2 bytes, but has 1");
    assertThat(ofHex("ffffffff1f")).endsWith("at /n: a number has more than 32 bits");
    assertThat(ofHex("02 04 00 06")).endsWith("at /tags/1: 3 is no union branch of the schema");
    assertThat(ofHex("02 02 0202ff")).endsWith("at /tags/0: its text is not UTF-8");
    assertThat(ofHex("02 02 0201")).endsWith("at /tags/0: its length is -1");
    assertThat(ofHex("02 00 02 046b1b 02")).endsWith("at /on/k?: 2 is no boolean of the schema");
    assertThat(ofHex("02 00")).endsWith("at /on: the value ends before this field does");
    assertThat(ofHex("02 00 00 00")).endsWith("1 of its bytes are left over");
    assertThat(ofHex("02 02 04".repeat(10_000))).endsWith("nested more than 100 deep");
  }

  @Test
  void namesTheFieldAndTheRuleInProtobuf() {
    register(
        SUBJECT,
        proto(
            "message A { string s = 1; A a = 2; repeated fixed32 n = 3; } message B { bool b = 1; }"));
    assertThat(ofHex("00 0a0161 1200 1a0400000000 1d00000000")).isEmpty();
    assertThat(problem(ByteBuffer.wrap(hex("0801")), framed(id, hex("0202")))).isEmpty();
    assertThat(problem(ByteBuffer.wrap(hex("0801")), guid(id)))
        .endsWith("at /s: it has wire type 0, but STRING needs 2");
    assertThat(ofHex("00 1203 0a01ff")).endsWith("at /a/s: its text is not UTF-8");
    assertThat(ofHex("00 1202 4801")).endsWith("at /a: message A has no field 9");
    assertThat(ofHex("00 1205 0a0161")).contains("at /a: ", "cut off");
    assertThat(ofHex("00 1a03000000")).contains("at /n: ", "cut off");
    assertThat(ofHex("0204")).endsWith("no message with index 2");

    register(
        SUBJECT,
        proto(
            "syntax = 'proto2'; message A { required E e = 1; extensions 9; } enum E { X = 1; }"));
    assertThat(ofHex("00 0801 4801")).isEmpty();
    assertThat(ofHex("00")).endsWith("at /e: this required field is missing");
    assertThat(ofHex("00 0802")).endsWith("at /e: 2 is no value of enum E");
  }

  @Test
  void namesTheFieldAndTheRuleInJson() {
    register(
        SUBJECT,
        json(
            "{'required':['n'],'properties':{'n':{'items':{'minimum':1}},'s':{'oneOf':[{'type':'null'},{'type':'string'}]},"
                + "'c':{'if':{'type':'string'},'else':{'not':{'const':1},'contains':{'const':2}}}}}"));
    assertThat(ofJson("{'n':[1],'s':'x','c':[1,2]}")).isEmpty();
    assertThat(ofJson("{'n':[1,0]}")).endsWith("at /n/1: must have a minimum value of 1");
    assertThat(ofJson("{'n':[],'s':1}")).contains("at /s: ");
    assertThat(ofJson("{}")).endsWith("required property 'n' not found");
    assertThat(ofJson("{'n':[0],'n':[1]}")).contains("Duplicate");
    assertThat(ofJson("{'n':1e99999999999}")).contains("does not match");
    assertThat(ofJson("{'n':")).contains("not valid JSON");
    assertThat(ofJson("[" + "1,".repeat(1 << 19) + "1]")).contains("more than 524288 values");
    assertThat(ofJson(" ".repeat(16 << 20) + "1")).contains("bytes of JSON");
  }

  @Test
  void namesTheConvertersSettingIfOnlyItsDecimalsDoNotMatch() {
    String decimal =
        "{'type':'number','title':'org.apache.kafka.connect.data.Decimal','connect.type':'bytes',"
            + "'connect.parameters':{'scale':'2'}}";
    register(
        SUBJECT,
        json(
            "{'properties':{'after':{'oneOf':[{'type':'null'},{'type':'object','properties':"
                + "{'n':{'type':'number'},'price':{'oneOf':[{'type':'null'},%s]}}}]}}}"
                    .formatted(decimal)));
    assertThat(ofJson("{'after':{'price':12.34}}")).isEmpty();
    assertThat(ofJson("{'after':{'price':'BNI='}}"))
        .contains("decimal.format=NUMERIC", "at /after");
    assertThat(ofJson("{'after':{'n':'BNI='}}")).contains("at /after").doesNotContain("NUMERIC");
  }

  @Test
  void aLargeOrdinaryBatchPasses() {
    ParsedSchema flags = avro("{'name':'n','type':{'type':'array','items':['null','int']}}");
    for (ParsedSchema schema :
        List.of(
            flags,
            proto("message A { repeated int32 n = 1 [packed = false]; }"),
            json("{'properties':{'n':{'items':{'type':'integer','minimum':0}}}}"))) {
      register(SUBJECT, schema);
      byte[] value =
          new RecordEncoder(id, schema, null).encode("{\"n\":[" + "1,".repeat(99) + "1]}");
      assertThat(errors(repeated(11_000, ByteBuffer.wrap(value)))).isEmpty();
    }
  }

  @Test
  void theRecordsOfABatchShareOneBudget() {
    register(SUBJECT, avro("{'name':'n','type':{'type':'array','items':'null'}}"));
    ByteBuffer manyNulls = framed(id, hex("808010 00"));
    assertThat(errors(repeated(100, manyNulls)))
        .containsExactly(new RecordValidation.RecordError(7, ValueCheck.TOO_MUCH_WORK));
    assertThat(problem(manyNulls)).isEmpty();

    register(SUBJECT, json("{'allOf':[{'items':{'$ref':'#'}},{'items':{'$ref':'#'}}]}"));
    assertThat(ofJson("[".repeat(22) + "]".repeat(22))).isEqualTo(ValueCheck.TOO_MUCH_WORK);
    assertThat(ofJson("[[]]")).isEmpty();
  }

  @Test
  void theErrorsOfBranchesAreBounded() {
    var names = IntStream.range(0, 1_000).mapToObj(n -> "'" + n + "'").toList();
    register(SUBJECT, json("{'anyOf':[{'items':{'required':" + names + "}}]}"));
    assertThat(ofJson("[" + "{},".repeat(1_100) + "{}]")).contains("more than 1048576 errors");
  }

  @Test
  void aSingleSlowKeywordEndsAtTheDeadline() {
    register(SUBJECT, json("{'type':'array','uniqueItems':true}"));
    // Parsing takes 800 steps, so the first look at the deadline comes within the keyword.
    String numbers = IntStream.range(0, 800).boxed().toList().toString();
    assertThat(ofJson(numbers)).isEmpty();
    AtomicLong nanos = new AtomicLong();
    checks = new RegistryValueChecks(() -> nanos.addAndGet(Duration.ofMinutes(1).toNanos()));
    assertThat(ofJson(numbers)).isEqualTo(ValueCheck.TOO_MUCH_WORK);
  }

  @Test
  void aBatchHoldsOnlySoManyLargeSchemas() {
    BatchBuilder builder = builder();
    for (int i = 0; i < 9; i++) {
      register(SUBJECT, json("{'title':'" + String.valueOf(i).repeat(1_000_000) + "'}"));
      builder.append(1, null, framed(id, (byte) '1'));
    }
    assertThat(errors(builder.build()))
        .containsExactly(new RecordValidation.RecordError(8, ValueCheck.TOO_MUCH_WORK));
  }

  @ParameterizedTest
  @EnumSource
  void acceptsNoDamagedValueThatCannotBeDecoded(SchemaFormat format) {
    ParsedSchema schema = DecoderFuzzTest.schema(format);
    id = Examples.ID - 1;
    register(SUBJECT, schema);
    byte[] valid = Examples.encode(schema, DecoderFuzzTest.VALUE);
    assertThat(problem(ByteBuffer.wrap(valid))).isEmpty();
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      byte[] value = DecoderFuzzTest.damaged(valid, random);
      if (problem(ByteBuffer.wrap(value)).isEmpty()) {
        assertThat(Examples.decode(schema, value))
            .as(HexFormat.of().formatHex(value))
            .doesNotStartWith("it does not fit");
      }
    }
  }
}
