package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import io.floe.multijvm.Commands.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `floe schema`, and schemas in `floe produce` and `floe consume`, as they are typed.
@Tag("full")
final class SchemaCommandsMultiJvmTest {
  private static final String ORDER =
      "{'type':'record','name':'Order','fields':[{'name':'id','type':'long'}%s]}";

  @RegisterExtension final Nodes nodes = new Nodes();
  @RegisterExtension final Nodes others = new Nodes();
  @TempDir Path directory;

  private final String http = "127.0.0.1:" + FreePorts.next();

  /// In the script, `floe` talks to the first node and `other` to the second.
  private Result shell(String script) throws InterruptedException {
    return Commands.shell(
        "cd '%s'; floe() { $FLOE \"$@\" -b %s; }; other() { $FLOE \"$@\" -b %s; }\n%s"
            .formatted(directory, nodes.bootstrap(), others.bootstrap(), script));
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(directory.resolve(file), text.replace('\'', '"'));
  }

  @Test
  void registersChecksProducesAndConsumes() throws Exception {
    nodes.start(directory.resolve("data"));
    Files.writeString(
        directory.resolve("order.avsc"),
        "\uFEFF" + ORDER.formatted("\r\n").replace('\'', '"'),
        StandardCharsets.UTF_16LE);
    write("bad.avsc", ORDER.formatted(",{'name':'note','type':'string'}"));
    write("next.avsc", ORDER.formatted(",{'name':'note','type':'string','default':''}"));
    write("key.json", "{'type':'integer'}");

    Result schemas =
        shell(
            """
            floe schema register orders-value order.avsc
            floe schema check orders-value bad.avsc; echo "check $?"
            floe schema register orders-value bad.avsc; echo "register $?"
            floe schema register orders-value - --format avro <next.avsc
            floe schema register orders-key key.json
            floe schema config orders-value --compatibility full --mode readonly
            floe schema config orders-value --reset --json
            floe schema delete orders-value --version 1
            floe schema delete orders-value --version 1 --permanent; echo "unconfirmed $?"
            floe schema list; floe schema list orders-value; floe schema get orders-value:1
            """);
    assertThat(schemas.out())
        .as(schemas.err())
        .containsSubsequence(
            "orders-value has this schema as version 1, with id 1",
            "field Order.note: the writer lacks it",
            "check 1\nregister 1",
            "version 2, with id 2",
            "compatibility=FULL\nnormalize=false\nmode=READONLY",
            "{\"compatibility\":\"BACKWARD\",\"normalize\":false,\"mode\":\"READWRITE\"}",
            "soft-deleted version 1 of orders-value\nunconfirmed 1",
            "orders-key",
            "soft-deleted",
            "\"name\" : \"Order\"");
    assertThat(schemas.err()).contains("field Order.note", "add --yes");

    Result records =
        shell(
            """
            floe topic create orders >&2; floe topic create copy >&2
            printf '1|{"id":7}\\r\\n2|{"id":8,"note":"\\\\u009b"}\\n3|{"id":"x"}\\n' |
              floe produce orders -k '|' --key-schema orders-key --value-schema orders-value; echo "produce $?"
            echo plain | floe produce orders
            floe consume orders -e --decode --json | floe produce copy --from-json
            floe consume copy -e --decode --decode-keys
            floe consume copy -n 1 --decode --json
            """);
    assertThat(records.out())
        .as(records.err())
        .startsWith(
            "produce 1\n1\t{\"id\":7,\"note\":\"\"}\n2\t{\"id\":8,\"note\":\"\\u009b\"}\n\tplain\n")
        .contains("\"decodedValue\":{\"schemaId\":2,\"data\":{\"id\":7,\"note\":\"\"}}");
    assertThat(records.err())
        .contains(
            "line 3: the value does not fit its schema: field id: expected a whole number",
            "value at offset 2 of partition 0 is printed raw");
  }

  @Test
  void countsNestedMessagesAsDeclaredAndImportsAGuidThatIsNotComputed() throws Exception {
    nodes.start(directory.resolve("source"), "--http", http);
    others.start(directory.resolve("target"));
    String cart =
        "syntax = 'proto3'; message Cart { map<int32, int32> m = 1; message A { int32 a = 1; } message B { int32 b = 1; } }";
    write("cart.proto", cart);
    write("commented.proto", cart + " // Another text has another GUID.");

    Result result =
        shell(
                """
            set -e
            floe topic create t >&2; floe schema register t-value cart.proto >&2
            echo '{"b":1}' | floe produce t --value-schema t-value --value-message Cart.B
            floe consume t -e | od -An -tx1; floe consume t -e --decode
            other schema register t-value commented.proto >&2
            guid() { "$1" schema get t-value --json | grep -o '"guid":"[^"]*"'; }
            guid floe; guid other; other schema import --from http://%s/registry >&2; guid other
            """
                    .formatted(http))
            .ok();

    List<String> lines = result.lines();
    assertThat(lines).hasSize(5).startsWith(" 00 00 00 00 01 04 00 02 08 01 0a", "{\"b\":1}");
    assertThat(lines.get(2)).isNotEqualTo(lines.get(3)).isEqualTo(lines.get(4));
  }

  @Test
  void importsAllOrNothing() throws Exception {
    nodes.start(directory.resolve("source"), "--http", http);
    others.start(directory.resolve("target"));
    write("money.proto", "syntax = 'proto3'; message Money {}");
    write(
        "order.proto",
        "syntax = 'proto3'; import 'money.proto'; message Order { Money price = 1; }");
    write("a.json", "{}");
    write("b.json", "true");
    shell(
            """
            set -e
            floe schema register money money.proto
            floe schema register a/order order.proto -r money.proto=money
            floe schema config money --compatibility NONE
            floe schema register gone a.json; floe schema delete gone
            floe schema register purged b.json; floe schema delete purged; floe schema delete purged --permanent -y
            """)
        .ok();

    Result imported =
        shell(
            """
            copy() { other schema import --from http://%s/registry/ "$@"; }
            copy --dry-run; other schema list; copy; copy --json
            other schema get a/order --json; other schema list gone; other schema config money
            other schema register new money.proto --normalize -r x=money
            floe schema register late a.json -r x=gone 2>&1
            floe schema register late order.proto -r money.proto=money -r y=money; floe schema register later money.proto
            copy; echo "conflict $?"; other schema list
            """
                .formatted(http));
    assertThat(imported.out())
        .as(imported.err())
        .containsSubsequence(
            "would import 3 versions (0 already here), 1 soft deletion and 2 configs",
            "there are no subjects",
            "imported 3 versions",
            "at least 5",
            "\"imported\":0,\"present\":3,\"softDeleted\":0",
            "\"version\":1,\"id\":2",
            "soft-deleted",
            "compatibility=NONE",
            "mode=READWRITE",
            "with id 5",
            "there is no subject 'gone'",
            "subject 'late' (id 5): id 5 belongs to another schema here",
            "conflict 1");
    assertThat(imported.out().substring(imported.out().indexOf("conflict 1")))
        .doesNotContain("later");
    assertThat(shell("other schema import --from http://user:secret@" + http).err())
        .contains(http)
        .doesNotContain("secret");
  }

  @Test
  void aNodeLoadsAFormatsLibrariesOnlyForItsFirstSchema() throws Exception {
    Path classes = directory.resolve("classes.log");
    Map<String, String> logging =
        Map.of("FLOE_JAVA_OPTS", "-Xlog:class+load:file=" + classes + "::filecount=0");
    // A URL for tables loads nothing either, until a topic has one.
    String lake = "floe.tables.url=" + Files.createDirectory(directory.resolve("lake")).toUri();
    nodes
        .launch(directory.resolve("data"), logging, "--http", http, "--set", lake)
        .awaitReady(Nodes.READY_LIMIT);
    write("order.avsc", ORDER.formatted(""));

    shell("floe topic create t && echo x | floe produce t && floe schema list").ok();
    assertThat(HttpProbe.get(http + "/v1/topics/t/records?decode").body()).contains("decodedValue");
    for (String path :
        List.of("/v1/tables", "/v1/health", "/metrics", "/iceberg/v1/namespaces/floe/tables")) {
      assertThat(HttpProbe.get(http + path).status()).as(path).isEqualTo(200);
    }
    assertThat(loaded(classes)).isEmpty();

    shell("floe schema register t-value order.avsc").ok();
    assertThat(loaded(classes)).containsExactly("org.apache.avro.");
  }

  private static List<String> loaded(Path classLog) throws IOException {
    String classes = Files.readString(classLog);
    return Stream.of(
            "org.apache.avro.",
            "com.google.protobuf.",
            "com.squareup.",
            "kotlin.",
            "com.networknt.",
            "org.apache.iceberg.",
            "org.apache.parquet.",
            "org.apache.hadoop.")
        .filter(library -> classes.contains("] " + library))
        .toList();
  }
}
