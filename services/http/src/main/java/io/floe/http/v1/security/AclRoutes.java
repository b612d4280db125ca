package io.floe.http.v1.security;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.SecurityAdmin.AclDeletion;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.v1.admin.Change;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.ResourceType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists, adds and deletes ACLs.
final class AclRoutes {
  private static final String ACLS = "/v1/acls";

  /// The fields of an ACL, which are also the parameters of a filter.
  private static final String[] FIELDS = {
    "principal", "resourceType", "resourceName", "patternType", "operation", "permission", "host"
  };

  private AclRoutes() {}

  record Entry(
      String principal,
      String resourceType,
      String resourceName,
      String patternType,
      String operation,
      String permission,
      String host) {

    static Entry of(Acl acl) {
      return new Entry(
          acl.principal(),
          Json.word(acl.resourceType()),
          acl.name(),
          Json.word(acl.patternType()),
          Json.word(acl.operation()),
          Json.word(acl.permission()),
          acl.host());
    }

    /// Unique, whatever characters the names have.
    String cursor() {
      List<String> fields =
          List.of(principal, resourceType, resourceName, patternType, operation, permission, host);
      return new String(Json.write(fields), StandardCharsets.UTF_8);
    }
  }

  record Changed(boolean dryRun, String message, List<Entry> acls) {}

  static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            ACLS,
            Rule.cluster(DESCRIBE),
            AclRoutes::list,
            filterAnd("search", "after", "limit")),
        Route.of("POST", ACLS, Rule.cluster(ALTER), AclRoutes::create, "dryRun"),
        Route.of("DELETE", ACLS, Rule.cluster(ALTER), AclRoutes::delete, filterAnd("dryRun")));
  }

  private static String[] filterAnd(String... others) {
    return Stream.concat(Arrays.stream(FIELDS), Arrays.stream(others)).toArray(String[]::new);
  }

  private static ApiResponse list(Call call) {
    String search = Objects.toString(call.query("search"), "").toLowerCase(Locale.ROOT);
    List<Entry> found =
        Await.read(call.admin().security().acls(call.caller(), filter(call))).stream()
            .filter(
                acl ->
                    acl.principal().toLowerCase(Locale.ROOT).contains(search)
                        || acl.name().toLowerCase(Locale.ROOT).contains(search))
            .map(Entry::of)
            .toList();
    return ApiResponse.ok(Page.byName(call, found, Entry::cursor));
  }

  private static ApiResponse create(Call call) {
    JsonBody field = call.json("acls").get("acls");
    List<Acl> acls =
        field.elements(MetadataLimits.ACLS_PER_CHANGE_MAX).stream()
            .map(AclRoutes::acl)
            .distinct()
            .toList();
    if (acls.isEmpty()) {
      throw field.invalid("must list at least one ACL");
    }
    Change.await(call, call.admin().security().createAcls(call.caller(), acls, call.isDryRun()));
    return changed(call, acls, "in place");
  }

  private static Acl acl(JsonBody body) {
    body.object(FIELDS);
    JsonBody pattern = body.get("patternType");
    JsonBody host = body.get("host");
    JsonBody permission = body.get("permission");
    return new Acl(
        body.get("resourceType").word(ResourceType.class),
        pattern.isPresent() ? pattern.word(PatternType.class) : PatternType.LITERAL,
        body.get("resourceName").string(),
        body.get("principal").string(),
        host.isPresent() ? host.string() : Acl.WILDCARD,
        body.get("operation").word(AclOperation.class),
        permission.isPresent() ? permission.word(Permission.class) : Permission.ALLOW);
  }

  private static ApiResponse delete(Call call) {
    AclFilter filter = filter(call);
    if (filter.principal() == null && filter.resourceType() == null) {
      throw Problem.invalid(
          "principal", "or resourceType is required, so that a mistake does not delete every ACL");
    }
    CompletionStage<AclDeletion> stage =
        call.admin().security().deleteAcls(call.caller(), filter, call.isDryRun());
    AclDeletion deletion = call.isDryRun() ? Await.read(stage) : Await.change(stage);
    Change.await(call, CompletableFuture.completedFuture(deletion.result()));
    return changed(call, deletion.deleted(), "deleted");
  }

  private static ApiResponse changed(Call call, List<Acl> acls, String effect) {
    String subject = acls.size() == 1 ? "1 ACL" : acls.size() + " ACLs";
    String verb = call.isDryRun() ? "would be" : acls.size() == 1 ? "is" : "are";
    return ApiResponse.ok(
        new Changed(
            call.isDryRun(),
            subject + " " + verb + " " + effect,
            acls.stream().map(Entry::of).toList()));
  }

  private static AclFilter filter(Call call) {
    boolean isCovering = "match".equals(call.query("patternType"));
    return new AclFilter(
        word(call, "resourceType", ResourceType.class),
        isCovering ? null : word(call, "patternType", PatternType.class),
        call.query("resourceName"),
        isCovering,
        call.query("principal"),
        call.query("host"),
        word(call, "operation", AclOperation.class),
        word(call, "permission", Permission.class));
  }

  private static <E extends Enum<E>> @Nullable E word(Call call, String name, Class<E> type) {
    String text = call.query(name);
    return text == null ? null : Json.ofWord(name, text, type);
  }
}
