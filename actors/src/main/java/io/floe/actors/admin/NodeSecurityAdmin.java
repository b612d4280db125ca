package io.floe.actors.admin;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.SecurityAdmin;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.AlterUser;
import io.floe.consensus.metadata.core.MetadataCommand.SecurityCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.metadata.core.SecurityDecision;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.IpAddresses;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.SecurityRules;
import io.floe.model.security.SecurityState;
import io.floe.model.security.UserRecord;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/// The implementation of [SecurityAdmin]: it reads this node's metadata and proposes commands.
final class NodeSecurityAdmin implements SecurityAdmin {
  private final NodeView node;
  private final MetadataQuorum quorum;
  private final MetadataRefusals limits;

  NodeSecurityAdmin(NodeView node, MetadataQuorum quorum, MetadataRefusals limits) {
    this.limits = limits;
    this.node = node;
    this.quorum = quorum;
  }

  private SecurityState state() {
    return node.metadata().get().security();
  }

  @Override
  public CompletionStage<List<UserDescription>> users(Caller caller) {
    return completedStage(
        state().users().values().stream().map(NodeSecurityAdmin::describe).toList());
  }

  private static UserDescription describe(UserRecord user) {
    Map<ScramMechanism, Integer> iterations = new EnumMap<>(ScramMechanism.class);
    user.credentials().forEach(each -> iterations.put(each.mechanism(), each.iterations()));
    return new UserDescription(user.name(), Collections.unmodifiableMap(iterations));
  }

  @Override
  public CompletionStage<AdminResult> alterUser(
      Caller caller, UserChange change, boolean validateOnly) {
    AlterUser.Expected expected =
        switch (change.precondition()) {
          case NONE -> AlterUser.Expected.REMOVED_CREDENTIALS;
          case USER_IS_NEW -> AlterUser.Expected.NEW_USER;
          case USER_EXISTS -> AlterUser.Expected.EXISTING_USER;
          case FIRST_USER -> AlterUser.Expected.FIRST_USER;
        };
    return change(
        caller,
        new AlterUser(change.name(), expected, change.set(), change.removed()),
        validateOnly);
  }

  @Override
  public CompletionStage<List<Acl>> acls(Caller caller, AclFilter filter) {
    return completedStage(filter.withCanonicalHost().select(state().acls()));
  }

  @Override
  public CompletionStage<AdminResult> createAcls(
      Caller caller, List<Acl> acls, boolean validateOnly) {
    List<Acl> canonical = acls.stream().map(Acl::withCanonicalHost).toList();
    return change(caller, new MetadataCommand.CreateAcls(canonical), validateOnly);
  }

  @Override
  public CompletionStage<AclDeletion> deleteAcls(
      Caller caller, AclFilter given, boolean validateOnly) {
    AclFilter filter = given.withCanonicalHost();
    if (!Stream.of(filter.name(), filter.principal(), filter.host())
        .allMatch(text -> text == null || SecurityRules.isStorable(text))) {
      var refusal =
          new AdminResult.Refused(
              AdminResult.Reason.INVALID_CONFIG,
              "the filter's name, principal or host is too long, or is not valid Unicode");
      return completedStage(new AclDeletion(refusal, List.of()));
    }
    SecurityState before = state();
    return run(new MetadataCommand.DeleteAcls(filter), validateOnly)
        .thenApply(outcome -> new AclDeletion(result(outcome), deleted(outcome, filter, before)));
  }

  private List<Acl> deleted(Outcome outcome, AclFilter filter, SecurityState before) {
    if (outcome.reply() instanceof CommandResult.Refused) {
      return List.of();
    }
    if (!outcome.events().isEmpty()) {
      return ((MetadataEvent.AclsDeleted) outcome.events().getFirst()).acls();
    }
    // A node that catches up by a snapshot learns the result of its command without the events.
    Set<Acl> now = state().acls();
    return filter.select(before.acls()).stream().filter(acl -> !now.contains(acl)).toList();
  }

  @Override
  public CompletionStage<Map<QuotaEntity, Map<QuotaKind, Double>>> quotas(Caller caller) {
    return completedStage(Collections.unmodifiableMap(state().quotas()));
  }

  @Override
  public CompletionStage<AdminResult> alterQuotas(
      Caller caller,
      QuotaEntity entity,
      Map<QuotaKind, Double> set,
      Set<QuotaKind> removed,
      boolean validateOnly) {
    String ip = entity.ip() == null ? null : IpAddresses.canonical(entity.ip());
    var canonical = new QuotaEntity(entity.user(), entity.clientId(), ip);
    Set<QuotaKind> stored = new HashSet<>(removed);
    if (!node.metadata().get().featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS)) {
      // It cannot have been set yet, and tools remove every quota that they do not declare.
      stored.remove(QuotaKind.REQUEST_TIME);
    }
    return change(
        caller,
        new MetadataCommand.AlterQuotas(canonical, new TreeMap<>(set), stored),
        validateOnly);
  }

  private CompletionStage<AdminResult> change(
      Caller caller, SecurityCommand command, boolean validateOnly) {
    return limits.watch(caller, run(command, validateOnly).thenApply(NodeSecurityAdmin::result));
  }

  /// Waits for the live nodes too, because the client may use its new right on any of them next.
  private CompletionStage<Outcome> run(SecurityCommand command, boolean validateOnly) {
    MetadataState state = node.metadata().get();
    Refusal tooEarly = MetadataMachine.levelProblem(state, command);
    Refusal problem = tooEarly != null ? tooEarly : SecurityDecision.problem(command);
    if (problem != null) {
      return completedStage(refused(problem));
    }
    if (validateOnly) {
      return completedStage(
          switch (MetadataMachine.decide(state, command)) {
            case Decision.Refused(Refusal refusal) -> refused(refusal);
            case Decision.Accepted(List<MetadataEvent> events) ->
                new Outcome(new CommandResult.Applied(state.version()), events);
          });
    }
    return quorum
        .propose(command)
        .thenCompose(
            outcome ->
                outcome.reply() instanceof CommandResult.Applied(long version)
                    ? quorum.awaitApplied(version, node.liveness().live()).handle((_, _) -> outcome)
                    : completedStage(outcome));
  }

  private static Outcome refused(Refusal refusal) {
    return new Outcome(new CommandResult.Refused(refusal), List.of());
  }

  private static AdminResult result(Outcome outcome) {
    return outcome.reply() instanceof CommandResult.Refused(Refusal refusal)
        ? new AdminResult.Refused(MetadataChanges.reason(refusal), refusal.message())
        : AdminResult.DONE;
  }
}
