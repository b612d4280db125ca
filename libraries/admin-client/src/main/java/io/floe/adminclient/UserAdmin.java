package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.ResourceNotFoundException;

/// Creates, changes and deletes users. Passwords are hashed here, and never sent.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class UserAdmin {
  /// Kafka's default, which every client accepts.
  private static final int ITERATIONS = 4096;

  private final Admin admin;

  /// A user without secrets.
  ///
  /// @param mechanisms for which the user has a password, such as `SCRAM-SHA-512`
  public record User(String name, List<String> mechanisms) {}

  UserAdmin(Admin admin) {
    this.admin = admin;
  }

  /// Every user, in name order.
  public List<User> list() {
    return RemoteFailures.await("list users", admin.describeUserScramCredentials().all())
        .values()
        .stream()
        .map(
            user ->
                new User(
                    user.name(),
                    user.credentialInfos().stream()
                        .map(info -> info.mechanism().mechanismName())
                        .sorted()
                        .toList()))
        .sorted(Comparator.comparing(User::name))
        .toList();
  }

  /// Fails if the user exists. Kafka's request has no such condition, so of two simultaneous calls
  /// both may succeed.
  public void create(String name, String password) {
    String action = "create user " + name;
    if (!mechanisms(action, name).isEmpty()) {
      throw new RemoteException(
          action + ": the user exists; 'floe user password' changes its password", Kind.FAILED);
    }
    setPassword(action, name, password);
  }

  public void changePassword(String name, String password) {
    String action = "change the password of user " + name;
    var _ = existing(action, name);
    setPassword(action, name, password);
  }

  public void delete(String name) {
    String action = "delete user " + name;
    alter(
        action,
        existing(action, name).stream().map(each -> new UserScramCredentialDeletion(name, each)));
  }

  private void setPassword(String action, String name, String password) {
    alter(
        action,
        Stream.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)
            .map(
                mechanism ->
                    new UserScramCredentialUpsertion(
                        name, new ScramCredentialInfo(mechanism, ITERATIONS), password)));
  }

  private void alter(String action, Stream<UserScramCredentialAlteration> alterations) {
    List<UserScramCredentialAlteration> all = alterations.toList();
    try {
      RemoteFailures.await(action, admin.alterUserScramCredentials(all).all());
    } catch (RemoteException e) {
      if (!(e.getCause() instanceof DuplicateResourceException)) {
        throw e;
      }
      // Kafka takes only one change to a user in a request.
      for (UserScramCredentialAlteration one : all) {
        RemoteFailures.await(action, admin.alterUserScramCredentials(List.of(one)).all());
      }
    }
  }

  private List<ScramMechanism> existing(String action, String name) {
    List<ScramMechanism> mechanisms = mechanisms(action, name);
    if (mechanisms.isEmpty()) {
      throw new RemoteException(action + ": there is no such user", Kind.FAILED);
    }
    return mechanisms;
  }

  private List<ScramMechanism> mechanisms(String action, String name) {
    try {
      return RemoteFailures.await(
              action, admin.describeUserScramCredentials(List.of(name)).description(name))
          .credentialInfos()
          .stream()
          .map(ScramCredentialInfo::mechanism)
          .toList();
    } catch (RemoteException e) {
      if (e.getCause() instanceof ResourceNotFoundException) {
        return List.of();
      }
      throw e;
    }
  }
}
