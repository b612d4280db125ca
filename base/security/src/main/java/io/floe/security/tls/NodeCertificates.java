package io.floe.security.tls;

import io.floe.api.jobs.Jobs;
import io.floe.api.tls.Pem;
import io.floe.api.tls.TlsFailures;
import io.floe.api.tls.TlsFileException;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.security.settings.SecuritySettings;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

/// Loads the files of `floe.security.cluster`. Beyond [TlsMaterial#load], it refuses files with
/// which the node would lock itself out, or let clients in.
///
/// Errors: [TlsFileException].
public final class NodeCertificates {
  /// What TLS 1.3 passes to a trust manager as the key exchange.
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

  private NodeCertificates() {}

  /// Loads the files and follows them.
  ///
  /// @param label for the log and the metrics
  public static ReloadingTls watch(Jobs jobs, String label, SecuritySettings settings) {
    return ReloadingTls.start(
        jobs,
        label,
        Objects.requireNonNull(settings.cluster()),
        settings.reloadInterval(),
        files -> {
          TlsMaterial material = load(files);
          TlsFiles clients = settings.tls();
          if (clients != null && clients.authorities() != null) {
            requireSeparate(files, Pem.certificates(clients.authorities()));
          }
          return material;
        });
  }

  /// The node's certificate must pass the checks that it makes of other nodes, in both roles.
  public static TlsMaterial load(TlsFiles files) {
    TlsMaterial material = TlsMaterial.load(files);
    X509Certificate[] chain = material.chain().toArray(X509Certificate[]::new);
    try {
      material.trust().checkServerTrusted(chain, ANY_KEY_EXCHANGE);
      material.trust().checkClientTrusted(chain, ANY_KEY_EXCHANGE);
    } catch (CertificateException e) {
      throw new TlsFileException(
          Objects.requireNonNull(files.certificate()),
          "a node certificate must come from a CA in %s and allow both serverAuth and clientAuth,"
                  .formatted(files.authorities())
              + " but "
              + TlsFailures.describe(e));
    }
    return material;
  }

  /// Whether a peer with this chain would be accepted now.
  public static boolean isTrusted(TlsMaterial material, X509Certificate[] chain) {
    try {
      material.trust().checkClientTrusted(chain, ANY_KEY_EXCHANGE);
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  /// No CA of the nodes may be a CA of clients, or have issued one.
  public static void requireSeparate(TlsFiles cluster, List<X509Certificate> clientAuthorities) {
    Path file = Objects.requireNonNull(cluster.authorities());
    for (X509Certificate ofNodes : Pem.certificates(file)) {
      for (X509Certificate ofClients : clientAuthorities) {
        if (ofClients.getPublicKey().equals(ofNodes.getPublicKey())
            || isSignedBy(ofClients, ofNodes)) {
          throw new TlsFileException(
              file,
              "its CA %s is, or has issued, a CA of floe.security.tls.client-ca-file, so every"
                      .formatted(TlsFailures.name(ofNodes))
                  + " client with a certificate could join the cluster; give the nodes a CA of"
                  + " their own");
        }
      }
    }
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
