package io.floe.client;

import io.floe.api.tls.TlsFiles;
import io.floe.security.setup.CertificateAuthority;
import io.floe.server.listener.NativeServer;
import io.floe.testsupport.wire.SecuredLog;
import java.nio.file.Path;

/// A secured native listener on a log in memory.
final class SecuredListener extends SecuredLog {
  final NativeServer server;

  SecuredListener(Path parent, String settings) throws Exception {
    super(parent, settings);
    server = Remote.serve(node, config);
    log.nativeAddress = server.address();
  }

  /// Trusts the listener, and has no certificate.
  ClientTls.PemFiles tls() {
    return pem(tlsFiles());
  }

  ClientTls.PemFiles tls(String user) {
    return pem(tlsFiles(user));
  }

  ClientTls.PemFiles tls(CertificateAuthority authority, String user) {
    return pem(tlsFiles(authority, user));
  }

  private static ClientTls.PemFiles pem(TlsFiles files) {
    return new ClientTls.PemFiles(files.authorities(), files.certificate(), files.key());
  }

  @Override
  public void close() {
    server.close();
    super.close();
  }
}
