package io.floe.api.security;

import io.floe.api.Caller;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.security.ScramMechanism;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.List;

/// The parts of [Security#TRUSTED].
enum Trusted implements Authenticator, Access, Audit {
  INSTANCE;

  private static final String NO_LOGINS = "this node accepts no logins";

  @Override
  public List<String> mechanisms() {
    return List.of();
  }

  @Override
  public Login password(String user, String password) throws AuthenticationException {
    throw new AuthenticationException(NO_LOGINS);
  }

  @Override
  public Login token(String token) throws AuthenticationException {
    throw new AuthenticationException(NO_LOGINS);
  }

  @Override
  public boolean awaitsIssuerKeys() {
    return false;
  }

  @Override
  public Login certificate(X509Certificate certificate) throws AuthenticationException {
    throw new AuthenticationException(NO_LOGINS);
  }

  @Override
  public ScramChallenge scram(String user, ScramMechanism mechanism) {
    throw new IllegalStateException(NO_LOGINS);
  }

  @Override
  public boolean isRevoked(Login login) {
    return false;
  }

  @Override
  public PendingLogin admit(InetAddress client) {
    return () -> {};
  }

  @Override
  public boolean isOn() {
    return false;
  }

  @Override
  public boolean authorize(Caller caller, AclOperation operation, Resource resource) {
    return true;
  }

  @Override
  public boolean allows(Caller caller, AclOperation operation, Resource resource) {
    return true;
  }

  @Override
  public boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type) {
    return true;
  }

  @Override
  public boolean authorizeSuperUser(Caller caller, String operation) {
    return true;
  }

  @Override
  public void login(Caller caller, String mechanism) {}

  @Override
  public void loginFailed(Caller caller, String mechanism, String reason) {}

  @Override
  public void change(
      Caller caller, String operation, Resource resource, boolean isDone, String detail) {}
}
