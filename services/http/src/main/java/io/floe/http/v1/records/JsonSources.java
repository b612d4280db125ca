package io.floe.http.v1.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.floe.http.rest.Problem;
import io.floe.schemas.format.UnpairedSurrogates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The keys and values of a produce request as they are written. A parsed value would lose its
/// spacing and the spelling of its numbers.
final class JsonSources {
  private static final JsonFactory FACTORY = new JsonFactory();

  private final byte[] body;
  private final JsonParser parser;
  private final Map<String, byte[]> sources = new HashMap<>();

  private JsonSources(byte[] body, JsonParser parser) {
    this.body = body;
    this.parser = parser;
  }

  /// The text of the keys and values by their JSON pointers, such as `/records/0/value`.
  ///
  /// @param body a valid JSON object
  static Map<String, byte[]> of(byte[] body) {
    try (JsonParser parser = FACTORY.createParser(UnpairedSurrogates.mask(body))) {
      parser.nextToken();
      if (parser.currentTokenLocation().getByteOffset() < 0) {
        throw Problem.invalid("body", "must be UTF-8 to embed JSON");
      }
      JsonSources found = new JsonSources(body, parser);
      found.readObject("", List.of("records", "headers"));
      return found.sources;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @param lists the name of the array to descend into at this level, and at each below it
  private void readObject(String pointer, List<String> lists) throws IOException {
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
      if (name.equals("key") || name.equals("value")) {
        sources.put(pointer + "/" + name, readSource());
      } else if (isArray && lists.indexOf(name) == 0) {
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
          if (parser.isExpectedStartObjectToken()) {
            readObject(pointer + "/" + name + "/" + i, lists.subList(1, lists.size()));
          }
          parser.skipChildren();
        }
      } else {
        parser.skipChildren();
      }
    }
  }

  private byte[] readSource() throws IOException {
    int start = (int) parser.currentTokenLocation().getByteOffset();
    parser.skipChildren().finishToken();
    return Arrays.copyOfRange(body, start, (int) parser.currentLocation().getByteOffset());
  }
}
