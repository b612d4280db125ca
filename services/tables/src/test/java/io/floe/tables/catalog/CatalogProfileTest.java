package io.floe.tables.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CatalogProfileTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "x-UTF-16LE-BOM", "ISO-8859-1"})
  void readsAFileAsEditorsSaveIt(String charset, @TempDir Path directory) throws IOException {
    Path file = directory.resolve("lake.properties");
    String text = "uri=http://lake\r\nwarehouse=müller\r\n";
    Files.writeString(file, text);
    CatalogProfile plain = CatalogProfile.load(directory, "lake");
    Files.writeString(file, text, Charset.forName(charset));

    assertThat(CatalogProfile.load(directory, "lake")).usingRecursiveComparison().isEqualTo(plain);
  }
}
