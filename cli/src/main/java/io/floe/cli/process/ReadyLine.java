package io.floe.cli.process;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a node says on standard output when it accepts clients: `READY ` and a JSON object.
///
/// @param kafka `host:port` where Kafka clients connect
/// @param cluster `host:port` of Pekko Cluster
/// @param data `host:port` of the data plane (UDP)
/// @param io `io_uring` or `file_channel`
/// @param walrus `host:port` where Walrus clients connect; null when that is off
/// @param nativeClients `host:port` of the native listener, `native` in the line; null when that is
///   off
/// @param advertised null in the line of a release that did not print it
/// @param http `host:port` of the HTTP listener; null when that is off
/// @param httpUrl the same with its scheme, `http://` or `https://`
public record ReadyLine(
    int nodeId,
    String kafka,
    String cluster,
    String data,
    String dataDir,
    String io,
    @Nullable String walrus,
    @Nullable String nativeClients,
    @Nullable Advertised advertised,
    @Nullable String http,
    @Nullable String httpUrl) {

  /// What the node tells others; the other addresses are those that it binds. The fields are flat
  /// and have names of their own, so that a script that searches the line for `"kafka"` finds one.
  ///
  /// @param cluster `advertisedCluster` in the line
  /// @param data `advertisedData` in the line
  /// @param nativeClients `advertisedNative` in the line; null when that listener is off
  /// @param listeners where the Kafka listeners are bound: `NAME://host:port`, separated by commas
  /// @param advertisedListeners their advertised addresses, in the same form
  public record Advertised(
      String cluster,
      String data,
      @Nullable String nativeClients,
      String listeners,
      String advertisedListeners) {}

  private static final String PREFIX = "READY ";

  private static final JsonFactory JSON = new JsonFactory();

  /// With an HTTP listener that is off or has no TLS.
  public ReadyLine(
      int nodeId,
      String kafka,
      String cluster,
      String data,
      String dataDir,
      String io,
      @Nullable String walrus,
      @Nullable String nativeClients,
      @Nullable Advertised advertised,
      @Nullable String http) {
    this(
        nodeId,
        kafka,
        cluster,
        data,
        dataDir,
        io,
        walrus,
        nativeClients,
        advertised,
        http,
        http == null ? null : "http://" + http);
  }

  /// Without advertised addresses.
  public ReadyLine(
      int nodeId,
      String kafka,
      String cluster,
      String data,
      String dataDir,
      String io,
      @Nullable String walrus,
      @Nullable String nativeClients) {
    this(nodeId, kafka, cluster, data, dataDir, io, walrus, nativeClients, null, null);
  }

  /// Of a node without other listeners.
  public ReadyLine(
      int nodeId, String kafka, String cluster, String data, String dataDir, String io) {
    this(nodeId, kafka, cluster, data, dataDir, io, null, null);
  }

  /// This line with the address of the HTTP listener, which belongs to the process.
  public ReadyLine withHttp(@Nullable String address, @Nullable String url) {
    return new ReadyLine(
        nodeId, kafka, cluster, data, dataDir, io, walrus, nativeClients, advertised, address, url);
  }

  /// Whether a line claims to be one.
  public static boolean isReady(String line) {
    return line.startsWith(PREFIX);
  }

  /// Reads a whole line. Unknown fields are left alone, so that an older tool can start a newer
  /// node.
  ///
  /// @throws IllegalArgumentException with the line, when it is not as it should be
  public static ReadyLine parse(String line) {
    if (!isReady(line)) {
      throw new IllegalArgumentException("no READY line: " + line);
    }
    Map<String, String> fields = new HashMap<>();
    try (JsonParser parser = JSON.createParser(line.substring(PREFIX.length()))) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("READY without an object: " + line);
      }
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        String name = parser.currentName();
        JsonToken value = parser.nextToken();
        if (value.isScalarValue()) {
          fields.put(name, parser.getText());
        } else {
          parser.skipChildren();
        }
      }
      return new ReadyLine(
          Integer.parseInt(field(fields, "nodeId", line)),
          field(fields, "kafka", line),
          field(fields, "cluster", line),
          field(fields, "data", line),
          field(fields, "dataDir", line),
          field(fields, "io", line),
          fields.get("walrus"),
          fields.get("native"),
          fields.containsKey("listeners") ? advertised(fields, line) : null,
          fields.get("http"),
          fields.get("httpUrl"));
    } catch (IOException | NumberFormatException e) {
      throw new IllegalArgumentException("READY line cannot be read: " + line, e);
    }
  }

  private static Advertised advertised(Map<String, String> fields, String line) {
    return new Advertised(
        field(fields, "advertisedCluster", line),
        field(fields, "advertisedData", line),
        fields.get("advertisedNative"),
        field(fields, "listeners", line),
        field(fields, "advertisedListeners", line));
  }

  private static String field(Map<String, String> fields, String name, String line) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("READY line without " + name + ": " + line);
    }
    return value;
  }

  /// The whole line, without a line feed.
  public String format() {
    StringWriter text = new StringWriter().append(PREFIX);
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      json.writeNumberField("nodeId", nodeId);
      json.writeStringField("kafka", kafka);
      json.writeStringField("cluster", cluster);
      json.writeStringField("data", data);
      json.writeStringField("dataDir", dataDir);
      json.writeStringField("io", io);
      if (walrus != null) {
        json.writeStringField("walrus", walrus);
      }
      if (nativeClients != null) {
        json.writeStringField("native", nativeClients);
      }
      if (http != null) {
        json.writeStringField("http", http);
      }
      if (httpUrl != null) {
        json.writeStringField("httpUrl", httpUrl);
      }
      if (advertised != null) {
        json.writeStringField("listeners", advertised.listeners());
        json.writeStringField("advertisedListeners", advertised.advertisedListeners());
        json.writeStringField("advertisedCluster", advertised.cluster());
        json.writeStringField("advertisedData", advertised.data());
        if (advertised.nativeClients() != null) {
          json.writeStringField("advertisedNative", advertised.nativeClients());
        }
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new IllegalStateException("a StringWriter failed", e);
    }
    return text.toString();
  }
}
