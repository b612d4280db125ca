package io.floe.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.model.bytes.MalformedBytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForwardingCodecTest {
  private static final String REQUEST =
      "02"
          + "00000002c3a9"
          + "0000000168"
          + "000000016c"
          + "0000000163"
          + "00000003505554"
          + "000000022f76"
          + "00000003612f62"
          + "7b7d";
  private static final String RESPONSE =
      "02" + "01f8" + "02" + "0000000141" + "0000000131" + "0000000142" + "00000000" + "ff00";

  @Test
  void keepsTheBytesOfARequest() {
    ApiRequest request =
        new ApiRequest(new Caller("é", "h", "l", "c"), "PUT", "/v", "a/b", new byte[] {'{', '}'});
    assertThat(ForwardingCodec.REQUEST.encode(request)).isEqualTo(bytes(REQUEST));
    assertThat(ForwardingCodec.REQUEST.decode(bytes(REQUEST)))
        .usingRecursiveComparison()
        .isEqualTo(request);
  }

  @Test
  void keepsTheBytesOfAResponse() {
    ApiResponse response = new ApiResponse(504, Map.of("B", "", "A", "1"), new byte[] {-1, 0});
    assertThat(ForwardingCodec.RESPONSE.encode(response)).isEqualTo(bytes(RESPONSE));
    assertThat(ForwardingCodec.RESPONSE.decode(bytes(RESPONSE)))
        .usingRecursiveComparison()
        .isEqualTo(response);
  }

  @Test
  void refusesAnUnknownVersionAndALengthBeyondTheMessage() {
    assertThatThrownBy(() -> ForwardingCodec.REQUEST.decode(bytes("03" + REQUEST.substring(2))))
        .hasMessageContaining("has format version 3");
    assertThatThrownBy(() -> ForwardingCodec.RESPONSE.decode(bytes("03" + RESPONSE.substring(2))))
        .hasMessageContaining("has format version 3");
    for (String length : List.of("7fffffff", "ffffffff")) {
      assertThatThrownBy(() -> ForwardingCodec.REQUEST.decode(bytes("02" + length)))
          .isInstanceOf(MalformedBytes.class);
    }
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }
}
