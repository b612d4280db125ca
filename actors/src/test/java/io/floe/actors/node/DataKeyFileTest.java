package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.transport.Authentication;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataKeyFileTest {
  private static final String ONE = " 0123456789\u00ff\0abcdef\n";
  private static final String TWO = "x".repeat(32);

  @TempDir Path directory;

  private final List<String> signingKeys = new ArrayList<>();

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("key"), text, StandardCharsets.ISO_8859_1);
  }

  private DataKeyFile open(String text) throws IOException {
    return new DataKeyFile(write(text), this::record);
  }

  private Authentication record(ByteBuffer key) {
    signingKeys.add(StandardCharsets.ISO_8859_1.decode(key.duplicate()).toString());
    return Authentication.aesGcm(key);
  }

  private static String line(String key) {
    return Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.ISO_8859_1)) + "\n";
  }

  @Test
  void takesEveryByteOfAnyOtherFileAsOneKey() throws IOException {
    open(ONE).close();
    open(line(ONE) + line(TWO)).close();

    assertThat(signingKeys).containsExactly(ONE, line(ONE) + line(TWO));
  }

  @Test
  void reloadsOnlyAKeyList() throws IOException {
    try (DataKeyFile file = open(ONE)) {
      write("floe-keys\r\n\n" + line(ONE) + line(TWO));
      file.reload();
      write("floe-keys\n" + line(TWO).strip());
      file.reload();
      write("floe_keys\n" + line(TWO));
      assertThatThrownBy(file::reload).hasMessageContaining("only a restart loads it");
    }

    assertThat(signingKeys).containsExactly(ONE, ONE, TWO);
  }

  @Test
  void refusesAnInvalidListWithoutQuotingIt() {
    assertThatThrownBy(() -> open("floe-keys\n")).hasMessageContaining("has 0 keys");
    assertThatThrownBy(() -> open("floe-keys\n" + line(ONE).repeat(3)))
        .hasMessageContaining("has 3 keys");
    assertThatThrownBy(() -> open("floe-keys\n" + line(ONE) + "top secret"))
        .hasMessageEndingWith("has a key 2 that is not Base64");
    assertThatThrownBy(() -> open("floe-keys\n" + line("short")))
        .hasMessageEndingWith("has a key 1 of 5 bytes, at least 16 are needed");
  }

  @Test
  void namesTheByteOrderMarkOfAKeyListAndKeepsItASingleKey() throws IOException {
    for (String charset : List.of("UTF-8", "UTF-16LE")) {
      byte[] saved = ("\ufefffloe-keys\r\n" + line(TWO)).getBytes(Charset.forName(charset));
      String whole = new String(saved, StandardCharsets.ISO_8859_1);
      try (DataKeyFile keys = open(whole)) {
        assertThat(signingKeys).last().isEqualTo(whole);
        assertThatThrownBy(keys::reload).hasMessageContaining("byte order mark");
      }
    }
  }
}
