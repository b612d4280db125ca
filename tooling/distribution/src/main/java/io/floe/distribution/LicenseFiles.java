package io.floe.distribution;

import io.floe.distribution.Library.Work;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Writes the archive's `licenses` directory: an index, and a directory for each third-party jar.
final class LicenseFiles {
  private static final String APACHE = "Apache-2.0";

  /// A licence or notice file at the top of a jar or in `META-INF`.
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(META-INF/)?[^/]*(LICENSE|NOTICE|COPYING)[^/]*");

  private final Path texts;

  /// @param texts the directory with a file `ID.txt` for each licence
  LicenseFiles(Path texts) {
    this.texts = texts;
  }

  void write(Path directory, List<Library> libraries) throws IOException {
    StringBuilder index =
        new StringBuilder(
            """
            Third-party software in this archive

            Floe's own licence is ../LICENSE. Each library below has a directory here, with its terms
            in TERMS and the licence and notice files that its jar holds.

            The Java runtime in ../runtime is %s (%s). It is licensed under the GNU General
            Public License, version 2, with the Classpath Exception; see ../runtime/legal. Its source
            code is available from its vendor: %s

            """
                .formatted(
                    Runtime.version(),
                    System.getProperty("java.vendor"),
                    System.getProperty("java.vendor.url")));
    Files.createDirectories(directory);
    for (Library library : libraries) {
      if (!library.group().equals("io.floe")) {
        Path own = Files.createDirectory(directory.resolve(library.artifact()));
        Files.writeString(own.resolve("TERMS"), terms(library));
        copyLegalFiles(library.jar(), own);
        index.append(
            String.format(
                Locale.ROOT,
                "%-32s %-10s %-13s %s\n",
                library.artifact(),
                library.version(),
                library.work().license(),
                library.source()));
      }
    }
    Files.writeString(directory.resolve("README"), index);
  }

  private String terms(Library library) throws IOException {
    StringBuilder terms = new StringBuilder();
    terms.append(library.packageUrl()).append("\nSource code: ").append(library.source());
    for (Work work : library.works()) {
      terms.append("\n\n== ").append(work.name()).append(": ").append(work.license());
      if (!work.copyright().isEmpty()) {
        terms.append("\n\n").append(work.copyright());
      }
      terms.append("\n\n").append(text(work.license()).strip());
    }
    return terms.append('\n').toString();
  }

  private String text(String license) throws IOException {
    return license.equals(APACHE)
        ? "The text of the Apache License, Version 2.0, is in ../../LICENSE."
        : Files.readString(texts.resolve(license + ".txt"));
  }

  private static void copyLegalFiles(Path jar, Path directory) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (LEGAL_FILE.matcher(entry.getName()).matches()) {
          try (InputStream in = zip.getInputStream(entry)) {
            Files.copy(in, directory.resolve(entry.getName().replace("META-INF/", "")));
          }
        }
      }
    }
  }
}
