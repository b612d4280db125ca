package io.floe.gateway.kafka.admin;

import io.floe.api.admin.Admin;
import io.floe.api.admin.SecurityAdmin.Precondition;
import io.floe.api.admin.SecurityAdmin.UserChange;
import io.floe.api.admin.SecurityAdmin.UserDescription;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.SecurityRules;
import io.floe.security.authentication.ScramCredentials;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;
import org.jspecify.annotations.Nullable;

/// DescribeUserScramCredentials and AlterUserScramCredentials. The changes of one user are applied
/// together or not at all. The salted password that a client sends is never stored.
///
/// Thread-safety: any thread.
public final class ScramRequests {
  private final MetadataView cluster;
  private final Admin admin;

  public ScramRequests(MetadataView cluster, Admin admin) {
    this.cluster = cluster;
    this.admin = admin;
  }

  public void describe(Call<DescribeUserScramCredentialsRequest> call) {
    List<UserName> asked = call.request().data().users();
    call.answerWhen(
        admin.security().users(call.caller()),
        users ->
            new DescribeUserScramCredentialsResponse(
                new DescribeUserScramCredentialsResponseData()
                    .setResults(
                        asked == null || asked.isEmpty()
                            ? users.stream().map(ScramRequests::described).toList()
                            : described(asked, users))));
  }

  private static List<DescribeUserScramCredentialsResult> described(
      List<UserName> asked, List<UserDescription> users) {
    Map<String, UserDescription> byName = new HashMap<>();
    users.forEach(user -> byName.put(user.name(), user));
    Map<String, DescribeUserScramCredentialsResult> results = new LinkedHashMap<>();
    for (UserName each : asked) {
      String name = each.name();
      UserDescription user = byName.get(name);
      if (results.containsKey(name)) {
        results.put(name, failed(name, Errors.DUPLICATE_RESOURCE, "is named twice in the request"));
      } else if (user == null) {
        results.put(name, failed(name, Errors.RESOURCE_NOT_FOUND, "does not exist"));
      } else {
        results.put(name, described(user));
      }
    }
    return List.copyOf(results.values());
  }

  private static DescribeUserScramCredentialsResult described(UserDescription user) {
    var result = new DescribeUserScramCredentialsResult().setUser(user.name());
    user.iterations()
        .forEach(
            (mechanism, iterations) ->
                result
                    .credentialInfos()
                    .add(
                        new CredentialInfo()
                            .setMechanism(mechanism.code())
                            .setIterations(iterations)));
    return result;
  }

  private static DescribeUserScramCredentialsResult failed(String name, Errors error, String why) {
    return new DescribeUserScramCredentialsResult()
        .setUser(name)
        .setErrorCode(error.code())
        .setErrorMessage("user " + SecurityRules.quoted(name) + " " + why);
  }

  public void alter(Call<AlterUserScramCredentialsRequest> call) {
    String tooEarly = SecurityChanges.levelProblem(cluster, "users");
    if (tooEarly != null) {
      call.refuse(Errors.UNSUPPORTED_VERSION.exception(tooEarly));
      return;
    }
    Map<String, Alteration> byUser = new LinkedHashMap<>();
    for (ScramCredentialDeletion deletion : call.request().data().deletions()) {
      byUser.computeIfAbsent(deletion.name(), Alteration::new).remove(deletion);
    }
    for (ScramCredentialUpsertion upsertion : call.request().data().upsertions()) {
      byUser.computeIfAbsent(upsertion.name(), Alteration::new).set(upsertion);
    }
    SecurityChanges changes = new SecurityChanges(Errors.UNACCEPTABLE_CREDENTIAL);
    List<CompletableFuture<AlterUserScramCredentialsResult>> results = new ArrayList<>();
    for (Alteration user : byUser.values()) {
      CompletableFuture<ApiError> outcome =
          user.problem != null
              ? CompletableFuture.completedFuture(user.problem)
              : changes.run(() -> admin.security().alterUser(call.caller(), user.change(), false));
      results.add(outcome.thenApply(user::result));
    }
    call.answerWhenAll(
        results,
        all ->
            new AlterUserScramCredentialsResponse(
                new AlterUserScramCredentialsResponseData().setResults(all)));
  }

  /// What one request asks for one user.
  private static final class Alteration {
    private final String name;
    private final Set<ScramMechanism> named = EnumSet.noneOf(ScramMechanism.class);
    private final Set<ScramMechanism> removed = EnumSet.noneOf(ScramMechanism.class);
    private final List<ScramCredential> set = new ArrayList<>();
    private @Nullable ApiError problem;

    Alteration(String name) {
      this.name = name;
    }

    void remove(ScramCredentialDeletion deletion) {
      ScramMechanism mechanism = mechanism(deletion.mechanism());
      if (mechanism != null) {
        removed.add(mechanism);
      }
    }

    void set(ScramCredentialUpsertion upsertion) {
      ScramMechanism mechanism = mechanism(upsertion.mechanism());
      if (mechanism == null) {
        return;
      }
      byte[] salted = upsertion.saltedPassword();
      int expectedBytes = mechanism.bits() / Byte.SIZE;
      if (salted.length == expectedBytes) {
        set.add(
            ScramCredentials.ofSalted(mechanism, salted, upsertion.salt(), upsertion.iterations()));
      } else {
        problem =
            new ApiError(
                Errors.UNACCEPTABLE_CREDENTIAL,
                "%s needs a salted password of %d bytes, not %d"
                    .formatted(mechanism.saslName(), expectedBytes, salted.length));
      }
    }

    /// Null once the alteration has a problem.
    private @Nullable ScramMechanism mechanism(byte code) {
      if (problem != null) {
        return null;
      }
      ScramMechanism mechanism = ScramMechanism.of(code);
      if (mechanism == null) {
        problem =
            new ApiError(Errors.UNSUPPORTED_SASL_MECHANISM, "unknown SCRAM mechanism " + code);
      } else if (!named.add(mechanism)) {
        problem =
            new ApiError(
                Errors.DUPLICATE_RESOURCE,
                "the " + mechanism.saslName() + " credential is changed twice in the request");
      }
      return problem == null ? mechanism : null;
    }

    UserChange change() {
      return new UserChange(name, Precondition.NONE, set, removed);
    }

    AlterUserScramCredentialsResult result(ApiError error) {
      return new AlterUserScramCredentialsResult()
          .setUser(name)
          .setErrorCode(error.error().code())
          .setErrorMessage(error.message());
    }
  }
}
