package io.floe.http.rest;

import io.floe.api.Caller;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// The payloads of the Kafka listener's request `FloeRoute`, version 0.
///
/// ```
///   request:   method | target | media type | body
///   response:  status 2 | header count 2 | (name | value)… | body
/// ```
///
/// Big-endian. A string is its length in 2 bytes, and then UTF-8. A body has its length in 4 bytes.
/// A request has no caller, because that comes from the connection.
///
/// Errors: `MalformedBytes` from decoding; `IllegalArgumentException` for a string that is too
/// long.
public final class TunnelCodec {
  private TunnelCodec() {}

  public static byte[] encodeRequest(String method, String target, String mediaType, byte[] body) {
    return new ByteWriter().text(method).text(target).text(mediaType).bytes(body).toBytes();
  }

  static ApiRequest decodeRequest(Caller caller, byte[] payload) {
    ByteReader in = new ByteReader(payload);
    ApiRequest request = new ApiRequest(caller, in.text(), in.text(), in.text(), in.bytes());
    in.end();
    return request;
  }

  static byte[] encodeResponse(ApiResponse response) {
    ByteWriter out = new ByteWriter().u16(response.status()).u16(response.headers().size());
    new TreeMap<>(response.headers()).forEach((name, value) -> out.text(name).text(value));
    return out.bytes(response.body()).toBytes();
  }

  public static ApiResponse decodeResponse(byte[] payload) {
    ByteReader in = new ByteReader(payload);
    int status = in.u16();
    Map<String, String> headers = new HashMap<>();
    for (int count = in.u16(); count > 0; count--) {
      headers.put(in.text(), in.text());
    }
    ApiResponse response = new ApiResponse(status, headers, in.bytes());
    in.end();
    return response;
  }
}
