package io.floe.model.schema;

/// The address of one version of a subject.
public record SubjectVersion(String subject, int version) implements Comparable<SubjectVersion> {
  @Override
  public int compareTo(SubjectVersion other) {
    int order = subject.compareTo(other.subject);
    return order != 0 ? order : Integer.compare(version, other.version);
  }

  /// For a message.
  public String describe() {
    return "version " + version + " of subject '" + subject + "'";
  }
}
