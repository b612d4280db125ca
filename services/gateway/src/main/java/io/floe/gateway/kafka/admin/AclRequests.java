package io.floe.gateway.kafka.admin;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.log.MetadataView;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.ResourceType;
import io.floe.model.security.SecurityRules;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.jspecify.annotations.Nullable;

/// DescribeAcls, CreateAcls and DeleteAcls. They work in every authorization mode, so that ACLs can
/// be prepared before they are enforced. Below feature level 3 they are answered as by a Kafka
/// without an authorizer.
///
/// Thread-safety: any thread.
public final class AclRequests {
  /// The code of "any" in each enum of a filter.
  private static final int ANY = 1;

  private static final int PATTERN_MATCH = 2;

  private final MetadataView cluster;
  private final Admin admin;

  public AclRequests(MetadataView cluster, Admin admin) {
    this.cluster = cluster;
    this.admin = admin;
  }

  public void describe(Call<DescribeAclsRequest> call) {
    if (isRefusedForLevel(call)) {
      return;
    }
    DescribeAclsRequestData asked = call.request().data();
    AclFilter filter =
        filter(
            new DeleteAclsFilter()
                .setResourceTypeFilter(asked.resourceTypeFilter())
                .setPatternTypeFilter(asked.patternTypeFilter())
                .setResourceNameFilter(asked.resourceNameFilter())
                .setPrincipalFilter(asked.principalFilter())
                .setHostFilter(asked.hostFilter())
                .setOperation(asked.operation())
                .setPermissionType(asked.permissionType()));
    call.answerWhen(
        admin.security().acls(call.caller(), filter),
        acls ->
            new DescribeAclsResponse(
                new DescribeAclsResponseData().setResources(byResource(acls)), call.version()));
  }

  /// The ACLs of one resource pattern are neighbours in their order.
  private static List<DescribeAclsResource> byResource(List<Acl> acls) {
    List<DescribeAclsResource> resources = new ArrayList<>();
    Acl previous = null;
    for (Acl acl : acls) {
      if (previous == null || !acl.hasPatternOf(previous)) {
        resources.add(
            new DescribeAclsResource()
                .setResourceType(acl.resourceType().code())
                .setPatternType(acl.patternType().code())
                .setResourceName(acl.name()));
      }
      resources
          .getLast()
          .acls()
          .add(
              new AclDescription()
                  .setPrincipal(acl.principal())
                  .setHost(acl.host())
                  .setOperation(acl.operation().code())
                  .setPermissionType(acl.permission().code()));
      previous = acl;
    }
    return resources;
  }

  public void create(Call<CreateAclsRequest> call) {
    if (isRefusedForLevel(call)) {
      return;
    }
    record Valid(Acl acl, AclCreationResult result) {}
    CreateAclsResponseData data = new CreateAclsResponseData();
    List<Valid> valid = new ArrayList<>();
    for (AclCreation creation : call.request().aclCreations()) {
      AclCreationResult result = new AclCreationResult();
      data.results().add(result);
      try {
        valid.add(new Valid(acl(creation), result));
      } catch (InvalidRequestException invalid) {
        report(result, ApiError.fromThrowable(invalid));
      }
    }
    List<List<Valid>> batches =
        valid.stream().gather(Gatherers.windowFixed(MetadataLimits.ACLS_PER_CHANGE_MAX)).toList();
    SecurityChanges changes = new SecurityChanges(Errors.INVALID_REQUEST);
    List<CompletableFuture<ApiError>> outcomes = new ArrayList<>();
    for (List<Valid> batch : batches) {
      List<Acl> acls = batch.stream().map(Valid::acl).toList();
      outcomes.add(changes.run(() -> admin.security().createAcls(call.caller(), acls, false)));
    }
    call.answerWhenAll(
        outcomes,
        errors -> {
          for (int i = 0; i < batches.size(); i++) {
            for (Valid item : batches.get(i)) {
              report(item.result(), errors.get(i));
            }
          }
          return new CreateAclsResponse(data);
        });
  }

  private static void report(AclCreationResult result, ApiError error) {
    result.setErrorCode(error.error().code()).setErrorMessage(error.message());
  }

  /// Validates here too, because an invalid ACL must not fail the others of its batch.
  private static Acl acl(AclCreation creation) {
    Acl acl =
        new Acl(
                known("resource type", creation.resourceType(), ResourceType::of),
                known("pattern type", creation.resourcePatternType(), PatternType::of),
                creation.resourceName(),
                creation.principal(),
                creation.host(),
                known("operation", creation.operation(), AclOperation::of),
                known("permission type", creation.permissionType(), Permission::of))
            .withCanonicalHost();
    String problem = SecurityRules.problem(acl);
    if (problem != null) {
      throw new InvalidRequestException(problem);
    }
    return acl;
  }

  /// An ACL that several filters match is reported once, by the filter that deleted it.
  public void delete(Call<DeleteAclsRequest> call) {
    if (isRefusedForLevel(call)) {
      return;
    }
    SecurityChanges changes = new SecurityChanges(Errors.INVALID_REQUEST);
    call.answerWhenAll(
        call.request().data().filters().stream()
            .map(filter -> delete(call.caller(), changes, filter))
            .toList(),
        results ->
            new DeleteAclsResponse(
                new DeleteAclsResponseData().setFilterResults(results), call.version()));
  }

  private CompletableFuture<DeleteAclsFilterResult> delete(
      Caller caller, SecurityChanges changes, DeleteAclsFilter asked) {
    AclFilter filter;
    try {
      filter = filter(asked);
    } catch (InvalidRequestException invalid) {
      return CompletableFuture.completedFuture(result(ApiError.fromThrowable(invalid), List.of()));
    }
    CompletableFuture<List<Acl>> deleted = new CompletableFuture<>();
    return changes
        .run(
            () ->
                admin
                    .security()
                    .deleteAcls(caller, filter, false)
                    .thenApply(
                        deletion -> {
                          deleted.complete(deletion.deleted());
                          return deletion.result();
                        }))
        .thenApply(error -> result(error, deleted.getNow(List.of())));
  }

  private static DeleteAclsFilterResult result(ApiError error, List<Acl> deleted) {
    return new DeleteAclsFilterResult()
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message())
        .setMatchingAcls(deleted.stream().map(AclRequests::matchingAcl).toList());
  }

  private static DeleteAclsMatchingAcl matchingAcl(Acl acl) {
    return new DeleteAclsMatchingAcl()
        .setErrorMessage(null)
        .setResourceType(acl.resourceType().code())
        .setPatternType(acl.patternType().code())
        .setResourceName(acl.name())
        .setPrincipal(acl.principal())
        .setHost(acl.host())
        .setOperation(acl.operation().code())
        .setPermissionType(acl.permission().code());
  }

  private static AclFilter filter(DeleteAclsFilter asked) {
    boolean isCovering = asked.patternTypeFilter() == PATTERN_MATCH;
    return new AclFilter(
        knownOrAny("resource type", asked.resourceTypeFilter(), ResourceType::of),
        isCovering ? null : knownOrAny("pattern type", asked.patternTypeFilter(), PatternType::of),
        asked.resourceNameFilter(),
        isCovering,
        asked.principalFilter(),
        asked.hostFilter(),
        knownOrAny("operation", asked.operation(), AclOperation::of),
        knownOrAny("permission type", asked.permissionType(), Permission::of));
  }

  private static <T> T known(String what, byte code, IntFunction<@Nullable T> lookUp) {
    T value = lookUp.apply(code);
    if (value == null) {
      throw new InvalidRequestException("the " + what + " " + code + " is not valid here");
    }
    return value;
  }

  private static <T> @Nullable T knownOrAny(
      String what, byte code, IntFunction<@Nullable T> lookUp) {
    return code == ANY ? null : known(what, code, lookUp);
  }

  private boolean isRefusedForLevel(Call<?> call) {
    String problem = SecurityChanges.levelProblem(cluster, "ACLs");
    if (problem != null) {
      call.refuse(Errors.SECURITY_DISABLED.exception(problem));
    }
    return problem != null;
  }
}
