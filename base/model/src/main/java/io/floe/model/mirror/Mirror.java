package io.floe.model.mirror;

import io.floe.model.security.Acl;
import org.pcollections.PSortedSet;

/// A link to a source cluster.
///
/// @param version of the metadata at its last change or fence. Work that was planned at another
///   version is refused
/// @param acls those that it has added to the cluster, and may remove
public record Mirror(
    String name,
    MirrorSpec spec,
    String sourceClusterId,
    boolean isPaused,
    long version,
    PSortedSet<Acl> acls) {

  public Mirror with(MirrorSpec newSpec, boolean isNowPaused, long newVersion) {
    return new Mirror(name, newSpec, sourceClusterId, isNowPaused, newVersion, acls);
  }

  public Mirror withAcls(PSortedSet<Acl> other) {
    return new Mirror(name, spec, sourceClusterId, isPaused, version, other);
  }
}
