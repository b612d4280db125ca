package io.floe.api.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Builds the chain that one end presents from a certificate file.
///
/// Only the first certificate must be valid. Which issuers matter depends on the CAs that the other
/// end trusts: many files end with an expired cross-certificate that no current client uses.
final class CertificateChain {
  private CertificateChain() {}

  /// The first certificate and its issuers, each once and after what it issued. An issuer outside
  /// its dates is left out if the file has a valid one of the same name.
  ///
  /// Errors: [TlsFileException].
  ///
  /// @param warnings gets one for each certificate that is left out or outside its dates
  static List<X509Certificate> read(Path file, Consumer<String> warnings) {
    List<X509Certificate> all = Pem.certificates(file).stream().distinct().toList();
    X509Certificate own = all.get(0);
    List<X509Certificate> rest = new ArrayList<>(all.subList(1, all.size()));
    List<X509Certificate> chain = new ArrayList<>(List.of(own));
    for (int i = 0; i < chain.size(); i++) {
      List<X509Certificate> issuers = issuers(chain.get(i), rest);
      List<X509Certificate> valid = issuers.stream().filter(CertificateChain::isValid).toList();
      chain.addAll(valid.isEmpty() ? issuers : valid);
      rest.removeAll(issuers);
    }
    requireLeaf(file, own, rest);
    String problem = TlsFailures.validityProblem(own);
    if (problem != null) {
      throw new TlsFileException(file, "the certificate " + TlsFailures.name(own) + " " + problem);
    }
    for (X509Certificate each : all) {
      String name = file + ": the certificate " + TlsFailures.name(each);
      if (!chain.contains(each)) {
        warnings.accept(name + " is not sent, because the chain does not need it");
      } else if (!isValid(each)) {
        warnings.accept(
            "%s %s; a peer that needs it refuses the connection"
                .formatted(name, TlsFailures.validityProblem(each)));
      }
    }
    return List.copyOf(chain);
  }

  private static List<X509Certificate> issuers(
      X509Certificate certificate, List<X509Certificate> candidates) {
    return candidates.stream().filter(each -> isIssuer(each, certificate)).toList();
  }

  private static void requireLeaf(Path file, X509Certificate first, List<X509Certificate> unused) {
    for (X509Certificate each : unused) {
      if (isIssuer(first, each)) {
        throw new TlsFileException(
            file,
            "the chain is in the wrong order: %s issued %s after it; put the own certificate first"
                .formatted(TlsFailures.name(first), TlsFailures.name(each)));
      }
    }
  }

  private static boolean isIssuer(X509Certificate issuer, X509Certificate certificate) {
    return certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal());
  }

  private static boolean isValid(X509Certificate certificate) {
    return TlsFailures.validityProblem(certificate) == null;
  }
}
