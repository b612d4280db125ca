package io.floe.api.tls;

import java.io.Serial;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/// Lets the JDK decide, and adds to a refusal which certificate it was and what is wrong with it.
final class ExplainingTrustManager extends X509ExtendedTrustManager {
  /// A refusal whose message needs no further explanation.
  static final class Refusal extends CertificateException {
    @Serial private static final long serialVersionUID = 1;

    private Refusal(String message, CertificateException original) {
      // The JDK chooses the alert for the other end by the direct cause.
      super(message, original.getCause() == null ? original : original.getCause());
    }
  }

  private interface Check {
    void run() throws CertificateException;
  }

  private final X509ExtendedTrustManager pkix;

  ExplainingTrustManager(X509ExtendedTrustManager pkix) {
    this.pkix = pkix;
  }

  private static void explain(String side, X509Certificate[] chain, Check check)
      throws CertificateException {
    try {
      check.run();
      // The JDK does not check the dates of a certificate that is itself in the CA file.
      chain[0].checkValidity();
    } catch (CertificateException e) {
      throw new Refusal(
          "the %s's certificate %s %s"
              .formatted(side, TlsFailures.name(chain[0]), TlsFailures.problem(chain, e)),
          e);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    explain("client", chain, () -> pkix.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    explain("client", chain, () -> pkix.checkClientTrusted(chain, authType, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    explain("client", chain, () -> pkix.checkClientTrusted(chain, authType, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    explain("server", chain, () -> pkix.checkServerTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    explain("server", chain, () -> pkix.checkServerTrusted(chain, authType, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    explain("server", chain, () -> pkix.checkServerTrusted(chain, authType, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return pkix.getAcceptedIssuers();
  }
}
