package io.floe.checks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.Collectors;

/// The contents of a commit's files, as git's object ids. A file that only moved keeps its id.
record CheckedSources(Set<String> objectIds) {
  static final CheckedSources NONE = new CheckedSources(Set.of());

  /// Has no files if git is missing or the checkout lacks the commit.
  static CheckedSources of(Path checkout, String commit) throws IOException, InterruptedException {
    // Through env, so that a missing git is an exit code too.
    Process git =
        new ProcessBuilder("env", "git", "ls-tree", "-r", commit)
            .directory(checkout.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String listing = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      return NONE;
    }
    return new CheckedSources(
        listing.lines().map(line -> line.split("\\s", -1)[2]).collect(Collectors.toSet()));
  }

  boolean contains(Path file) {
    try {
      byte[] content = Files.readAllBytes(file);
      MessageDigest id = MessageDigest.getInstance("SHA-1");
      id.update(("blob " + content.length + "\0").getBytes(StandardCharsets.US_ASCII));
      return objectIds.contains(HexFormat.of().formatHex(id.digest(content)));
    } catch (IOException | NoSuchAlgorithmException e) {
      throw new IllegalStateException("cannot hash " + file, e);
    }
  }
}
