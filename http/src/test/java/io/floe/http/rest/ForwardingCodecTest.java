package io.floe.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForwardingCodecTest {
  private static final String REQUEST =
      "01" + "00000002c3a9" + "00000003505554" + "000000022f76" + "00000003612f62" + "7b7d";
  private static final String RESPONSE =
      "01" + "01f8" + "02" + "0000000141" + "0000000131" + "0000000142" + "00000000" + "ff00";

  @Test
  void keepsTheBytesOfARequest() {
    ApiRequest request = new ApiRequest(new Caller("é"), "PUT", "/v", "a/b", new byte[] {'{', '}'});
    assertThat(ForwardingCodec.encode(request)).isEqualTo(bytes(REQUEST));
    assertThat(ForwardingCodec.decodeRequest(bytes(REQUEST)))
        .usingRecursiveComparison()
        .isEqualTo(request);
  }

  @Test
  void keepsTheBytesOfAResponse() {
    ApiResponse response = new ApiResponse(504, Map.of("B", "", "A", "1"), new byte[] {-1, 0});
    assertThat(ForwardingCodec.encode(response)).isEqualTo(bytes(RESPONSE));
    assertThat(ForwardingCodec.decodeResponse(bytes(RESPONSE)))
        .usingRecursiveComparison()
        .isEqualTo(response);
  }

  @Test
  void refusesAnUnknownVersionAndALengthBeyondTheMessage() {
    assertThatThrownBy(() -> ForwardingCodec.decodeRequest(bytes("02" + REQUEST.substring(2))))
        .hasMessageContaining("unknown version 2");
    assertThatThrownBy(() -> ForwardingCodec.decodeResponse(bytes("02" + RESPONSE.substring(2))))
        .hasMessageContaining("unknown version 2");
    for (String length : List.of("7fffffff", "ffffffff")) {
      assertThatThrownBy(() -> ForwardingCodec.decodeRequest(bytes("01" + length)))
          .isInstanceOf(IndexOutOfBoundsException.class);
    }
  }

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
  }
}
