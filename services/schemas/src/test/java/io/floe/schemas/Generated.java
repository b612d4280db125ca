package io.floe.schemas;

import io.floe.model.schema.SchemaFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Random schemas, in pairs that differ a little, and random values.
///
/// A schema is made from a list of numbers, so changing a few of them gives a similar schema.
final class Generated {
  private final int[] genes;
  private int next;
  private int names;

  private Generated(int[] genes) {
    this.genes = genes;
  }

  static List<String> pair(SchemaFormat format, Random random) {
    int[] genes = random.ints(64, 0, 1_000).toArray();
    String first = new Generated(genes).schema(format);
    for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
      genes[random.nextInt(12)] = random.nextInt(1_000);
    }
    return List.of(first, new Generated(genes).schema(format));
  }

  private int pick(int count) {
    return genes[next++ % genes.length] % count;
  }

  private String pick(String... choices) {
    return choices[pick(choices.length)];
  }

  private String schema(SchemaFormat format) {
    return switch (format) {
      case AVRO -> avroRecord(2);
      case PROTOBUF -> protoFile();
      case JSON -> jsonSchema(2);
    };
  }

  private String avroRecord(int depth) {
    String name = "R" + names++;
    List<String> fields = new ArrayList<>();
    for (String field : List.of("a", "b", "c")) {
      switch (pick(4)) {
        case 0 -> {}
        case 1 ->
            fields.add(
                "{'name':'%s','type':['null',%s],'default':null}"
                    .formatted(field, avroType(depth)));
        default -> fields.add("{'name':'%s','type':%s}".formatted(field, avroType(depth)));
      }
    }
    return "{'type':'record','name':'%s','fields':[%s]}".formatted(name, String.join(",", fields));
  }

  private String avroType(int depth) {
    return switch (pick(depth == 0 ? 4 : 7)) {
      case 0 ->
          "{'type':'enum','name':'E%d','symbols':%s}"
              .formatted(names++, pick("['A']", "['A','B']", "['B'],'default':'B'"));
      case 4 -> avroRecord(depth - 1);
      case 5 -> "{'type':'array','items':%s}".formatted(avroType(depth - 1));
      case 6 -> "{'type':'map','values':['boolean',%s]}".formatted(avroType(depth - 1));
      default -> pick("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'");
    };
  }

  private String protoFile() {
    StringBuilder plain = new StringBuilder();
    StringBuilder oneof = new StringBuilder();
    for (int number = 1; number <= 3; number++) {
      String field =
          "%s f%d = %2$d;"
              .formatted(
                  pick(
                      "int32", "int64", "uint64", "bool", "sint32", "fixed32", "float", "string",
                      "bytes", "E", "M"),
                  number);
      switch (pick(6)) {
        case 0 -> {}
        case 1, 2 -> oneof.append(field);
        default ->
            plain.append(pick("optional ", "optional ", "repeated ", "required ")).append(field);
      }
    }
    return "syntax = 'proto2'; message A { %s %s } message M { %s } enum E { X = 0; %s }"
        .formatted(
            plain,
            oneof.isEmpty() ? "" : "oneof o { " + oneof + " }",
            pick("", "optional int32 m = 1;", "required int32 m = 1;", "optional string m = 1;"),
            pick("", "Y = 1;"));
  }

  private String jsonSchema(int depth) {
    Map<String, String> keywords = new TreeMap<>();
    for (int count = pick(4); count > 0; count--) {
      for (String keyword : jsonKeywords(depth).split("&", -1)) {
        keywords.put(keyword.substring(0, keyword.indexOf(':')), keyword);
      }
    }
    return "{" + String.join(",", keywords.values()) + "}";
  }

  private String jsonKeywords(int depth) {
    return switch (pick(depth == 0 ? 5 : 13)) {
      case 0, 1 ->
          "'type':"
              + pick(
                  "'integer'",
                  "'number'",
                  "'string'",
                  "'object'",
                  "'array'",
                  "['null','string']",
                  "['boolean','integer']");
      case 2 ->
          "'"
              + pick(
                  "minimum",
                  "exclusiveMaximum",
                  "multipleOf",
                  "minLength",
                  "maxLength",
                  "maxItems",
                  "minProperties")
              + "':"
              + pick("1", "2");
      case 3 ->
          pick(
              "'enum':[1,'a']",
              "'enum':[1,2,null]",
              "'const':2",
              "'pattern':'a'",
              "'uniqueItems':true");
      case 4 -> "'required':" + pick("['a']", "['b']", "['a','b']");
      case 5 ->
          "'properties':{'a':%s,'b':%s}"
              .formatted(jsonSchema(depth - 1), pick("true", "false", "{'$ref':'#'}"));
      case 6 ->
          "'properties':{'%s':%s}&'additionalProperties':false"
              .formatted(pick("a", "b"), jsonSchema(depth - 1));
      case 7 -> "'additionalProperties':" + jsonSchema(depth - 1);
      case 8 ->
          "'patternProperties':{'%s':%s}".formatted(pick("a", "^b", "."), jsonSchema(depth - 1));
      case 9 ->
          "'items':"
              + pick("%s", "[%s]", "[%s]&'additionalItems':false").formatted(jsonSchema(depth - 1));
      case 10 -> "'not':" + jsonSchema(depth - 1);
      default ->
          "'%s':[%s,%s]"
              .formatted(
                  pick("anyOf", "oneOf", "allOf"), jsonSchema(depth - 1), jsonSchema(depth - 1));
    };
  }

  static String jsonValue(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 1 : 4)) {
      case 0 ->
          List.of(
                  "null", "true", "0", "1", "2", "3", "1.5", "''", "'a'", "'b'", "'abc'", "{}",
                  "[]")
              .get(random.nextInt(13));
      case 1 ->
          Stream.generate(() -> jsonValue(random, depth - 1))
              .limit(1 + random.nextInt(3))
              .collect(Collectors.joining(",", "[", "]"));
      default ->
          Stream.of("a", "b", "ab", "c")
              .filter(_ -> random.nextInt(5) < 2)
              .map(name -> "'" + name + "':" + jsonValue(random, depth - 1))
              .collect(Collectors.joining(",", "{", "}"));
    };
  }
}
