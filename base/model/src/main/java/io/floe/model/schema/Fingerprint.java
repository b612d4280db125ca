package io.floe.model.schema;

import java.util.HexFormat;

/// The identity of a schema with its references: the first half of a SHA-256.
public record Fingerprint(long high, long low) implements Comparable<Fingerprint> {
  @Override
  public int compareTo(Fingerprint other) {
    int order = Long.compare(high, other.high);
    return order != 0 ? order : Long.compare(low, other.low);
  }

  public String hex() {
    return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
  }
}
