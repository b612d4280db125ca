package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_CONFIG;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_NAME;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_USER;
import static io.floe.consensus.metadata.core.Refusal.Reason.USER_EXISTS;
import static io.floe.model.security.SecurityRules.quoted;

import io.floe.consensus.metadata.core.MetadataCommand.AlterQuotas;
import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.consensus.metadata.core.MetadataCommand.CreateAcls;
import io.floe.consensus.metadata.core.MetadataCommand.DeleteAcls;
import io.floe.consensus.metadata.core.MetadataCommand.SecurityCommand;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.security.Acl;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.SecurityRules;
import io.floe.model.security.SecurityState;
import io.floe.model.security.UserRecord;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Judges the commands that change users, ACLs and quotas.
public final class SecurityDecision {
  private static final Decision UNCHANGED = new Decision.Accepted(List.of());

  private SecurityDecision() {}

  /// What is wrong with a command in any state, or null. A proposer asks first, because an invalid
  /// command may not even be encodable.
  public static @Nullable Refusal problem(SecurityCommand command) {
    return switch (command) {
      case AlterUser alter -> userProblem(alter);
      case CreateAcls create -> aclsProblem(create.acls());
      case DeleteAcls _ -> null;
      case AlterQuotas alter -> invalid(quotasProblem(alter));
    };
  }

  static Decision decide(MetadataState state, SecurityCommand command) {
    Refusal problem = problem(command);
    if (problem != null) {
      return new Decision.Refused(problem);
    }
    SecurityState security = state.security();
    return switch (command) {
      case AlterUser alter -> alterUser(security, state.version() + 1, alter);
      case CreateAcls create -> createAcls(security, create);
      case DeleteAcls delete -> deleteAcls(security, delete);
      case AlterQuotas alter -> alterQuotas(security, alter);
    };
  }

  private static @Nullable Refusal userProblem(AlterUser command) {
    String name = SecurityRules.userNameProblem(command.name());
    if (name != null) {
      return new Refusal(INVALID_NAME, name);
    }
    Set<ScramMechanism> changed = EnumSet.noneOf(ScramMechanism.class);
    changed.addAll(command.removed());
    for (ScramCredential credential : command.set()) {
      String problem = SecurityRules.problem(credential);
      if (problem != null) {
        return invalid(problem);
      }
      if (!changed.add(credential.mechanism())) {
        return invalid("the " + credential.mechanism().saslName() + " credential is changed twice");
      }
    }
    boolean isCreation =
        command.expected() == AlterUser.Expected.NEW_USER
            || command.expected() == AlterUser.Expected.FIRST_USER;
    return isCreation && command.set().isEmpty() ? invalid("a new user needs a credential") : null;
  }

  private static Decision alterUser(SecurityState state, long nextVersion, AlterUser command) {
    UserRecord user = state.users().get(command.name());
    Refusal unexpected = unexpected(state, user, command);
    if (unexpected != null) {
      return new Decision.Refused(unexpected);
    }
    List<ScramCredential> before = user == null ? List.of() : user.credentials();
    Map<ScramMechanism, ScramCredential> credentials = new EnumMap<>(ScramMechanism.class);
    before.forEach(each -> credentials.put(each.mechanism(), each));
    command.removed().forEach(credentials::remove);
    command.set().forEach(each -> credentials.put(each.mechanism(), each));
    List<ScramCredential> after = List.copyOf(credentials.values());
    if (after.equals(before)) {
      return UNCHANGED;
    }
    if (after.isEmpty()) {
      return accepted(new MetadataEvent.UserDeleted(command.name()));
    }
    if (user != null) {
      return userSet(command, user.createdVersion(), after);
    }
    if (state.users().size() >= MetadataLimits.USERS_MAX) {
      return limitReached("the cluster has " + MetadataLimits.USERS_MAX + " users, its limit");
    }
    boolean isFirst = command.expected() == AlterUser.Expected.FIRST_USER;
    return userSet(command, isFirst ? UserRecord.FIRST_USER_VERSION : nextVersion, after);
  }

  private static Decision userSet(
      AlterUser command, long createdVersion, List<ScramCredential> credentials) {
    return accepted(
        new MetadataEvent.UserSet(new UserRecord(command.name(), createdVersion, credentials)));
  }

  private static @Nullable Refusal unexpected(
      SecurityState state, @Nullable UserRecord user, AlterUser command) {
    String who = "user " + quoted(command.name());
    return switch (command.expected()) {
      case FIRST_USER ->
          state.hasHadUsers()
              ? new Refusal(USER_EXISTS, "the cluster has had a user already")
              : null;
      case NEW_USER -> user == null ? null : new Refusal(USER_EXISTS, who + " exists already");
      case EXISTING_USER ->
          user == null ? new Refusal(UNKNOWN_USER, who + " does not exist") : null;
      case REMOVED_CREDENTIALS ->
          command.removed().stream()
              .filter(mechanism -> user == null || user.credential(mechanism) == null)
              .findFirst()
              .map(
                  missing ->
                      new Refusal(
                          UNKNOWN_USER, who + " has no " + missing.saslName() + " credential"))
              .orElse(null);
    };
  }

  private static @Nullable Refusal aclsProblem(List<Acl> acls) {
    if (acls.size() > MetadataLimits.ACLS_PER_CHANGE_MAX) {
      return new Refusal(
          LIMIT_REACHED,
          "one change adds at most "
              + MetadataLimits.ACLS_PER_CHANGE_MAX
              + " ACLs, not "
              + acls.size());
    }
    for (Acl acl : acls) {
      String problem = SecurityRules.problem(acl);
      if (problem != null) {
        return invalid(problem);
      }
    }
    return null;
  }

  private static Decision createAcls(SecurityState state, CreateAcls command) {
    List<Acl> added =
        command.acls().stream()
            .filter(acl -> !state.acls().contains(acl))
            .sorted()
            .distinct()
            .toList();
    if (added.size() > MetadataLimits.ACLS_MAX - state.acls().size()) {
      return limitReached(
          "the cluster has "
              + state.acls().size()
              + " ACLs; "
              + added.size()
              + " more exceed its limit of "
              + MetadataLimits.ACLS_MAX);
    }
    return added.isEmpty() ? UNCHANGED : accepted(new MetadataEvent.AclsCreated(added));
  }

  private static Decision deleteAcls(SecurityState state, DeleteAcls command) {
    List<Acl> matching = command.filter().select(state.acls());
    return matching.isEmpty() ? UNCHANGED : accepted(new MetadataEvent.AclsDeleted(matching));
  }

  private static @Nullable String quotasProblem(AlterQuotas command) {
    String problem = SecurityRules.problem(command.entity());
    for (Map.Entry<QuotaKind, Double> quota : command.set().entrySet()) {
      QuotaKind kind = quota.getKey();
      if (problem == null) {
        problem =
            command.removed().contains(kind)
                ? kind.key() + " is both set and removed"
                : SecurityRules.problem(command.entity(), kind, quota.getValue());
      }
    }
    return problem;
  }

  private static Decision alterQuotas(SecurityState state, AlterQuotas command) {
    PSortedMap<QuotaKind, Double> before =
        state.quotas().getOrDefault(command.entity(), TreePMap.empty());
    PSortedMap<QuotaKind, Double> after = before.minusAll(command.removed()).plusAll(command.set());
    if (after.equals(before)) {
      return UNCHANGED;
    }
    if (before.isEmpty() && state.quotas().size() >= MetadataLimits.QUOTA_ENTITIES_MAX) {
      return limitReached(
          "the cluster has quotas for "
              + MetadataLimits.QUOTA_ENTITIES_MAX
              + " entities, its limit");
    }
    return accepted(new MetadataEvent.QuotasSet(command.entity(), after));
  }

  private static @Nullable Refusal invalid(@Nullable String problem) {
    return problem == null ? null : new Refusal(INVALID_CONFIG, problem);
  }

  private static Decision limitReached(String message) {
    return new Decision.Refused(new Refusal(LIMIT_REACHED, message));
  }

  private static Decision accepted(MetadataEvent event) {
    return new Decision.Accepted(List.of(event));
  }
}
