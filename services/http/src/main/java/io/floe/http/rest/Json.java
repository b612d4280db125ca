package io.floe.http.rest;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.floe.schemas.format.UnpairedSurrogates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The JSON codec of the admin API.
public final class Json {
  public static final String MEDIA_TYPE = "application/json";

  private Json() {}

  /// Loaded at the first request, so that it does not delay the start of a node.
  private static final class Codec {
    static final ObjectMapper MAPPER =
        JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            // A newer node may answer with more fields.
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();
  }

  public static byte[] write(Object value) {
    try {
      return Codec.MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot write " + value.getClass() + " as JSON", e);
    }
  }

  /// Reads what a node has written.
  public static <T> T read(byte[] json, Class<T> type) {
    try {
      return Codec.MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Parses what a client has sent.
  ///
  /// Errors: a [Problem] that says where the text is malformed.
  public static JsonNode parse(byte[] json) {
    return parse(json, true);
  }

  /// Like [#parse], but an error quotes none of the text.
  static JsonNode parseSecrets(byte[] json) {
    return parse(json, false);
  }

  private static JsonNode parse(byte[] json, boolean mayQuote) {
    try {
      return readTree(json);
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      String where =
          at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
      // The rest of Jackson's message names its own classes and settings.
      String what =
          e.getOriginalMessage()
              .split(" \\(start marker|, from `| found after value|: enable `", 2)[0];
      throw malformed(mayQuote ? where + ": " + what : where);
    } catch (IOException e) {
      throw malformed(mayQuote ? ": " + e.getMessage() : "");
    }
  }

  private static JsonNode readTree(byte[] json) throws IOException {
    try {
      return Codec.MAPPER.readTree(json);
    } catch (JsonProcessingException e) {
      String text = UnpairedSurrogates.unescape(json, json.length);
      if (text == null) {
        throw e;
      }
      return Codec.MAPPER.readTree(text);
    }
  }

  private static Problem malformed(String cause) {
    return new Problem(400, "malformed-json", "the body is not valid JSON" + cause);
  }

  /// A constant as the API spells it, such as `describe_configs`.
  public static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  /// The reverse of [#word], for the value of a field or parameter. Case does not matter.
  ///
  /// Errors: a [Problem] that lists the words.
  public static <E extends Enum<E>> E ofWord(String field, String word, Class<E> type) {
    for (E value : type.getEnumConstants()) {
      if (value.name().equalsIgnoreCase(word)) {
        return value;
      }
    }
    List<String> words = Arrays.stream(type.getEnumConstants()).map(Json::word).toList();
    throw Problem.invalid(
        field, "must be one of " + String.join(", ", words) + ", not " + Problem.quote(word));
  }
}
