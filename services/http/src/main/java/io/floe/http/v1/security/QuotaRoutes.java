package io.floe.http.v1.security;

import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;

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
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lists, sets and removes quotas.
final class QuotaRoutes {
  private static final String QUOTAS = "/v1/quotas";

  private QuotaRoutes() {}

  record Quota(
      @Nullable String user,
      @Nullable String clientId,
      @Nullable String ip,
      Map<String, Number> limits) {

    static Quota of(Map.Entry<QuotaEntity, Map<QuotaKind, Double>> quota) {
      Map<String, Number> limits = new TreeMap<>();
      quota.getValue().forEach((kind, rate) -> limits.put(kind.key(), plain(rate)));
      QuotaEntity entity = quota.getKey();
      return new Quota(entity.user(), entity.clientId(), entity.ip(), limits);
    }

    /// A whole number is written as 10000000, not as 1.0E7.
    private static Number plain(double rate) {
      if (rate == (double) (long) rate) {
        return (long) rate;
      }
      return rate;
    }

    /// Unique, whatever characters the names have.
    String cursor() {
      return new String(Json.write(Arrays.asList(user, clientId, ip)), StandardCharsets.UTF_8);
    }
  }

  static List<Route> all() {
    Rule change = Rule.cluster(ALTER_CONFIGS);
    return List.of(
        Route.of(
            "GET", QUOTAS, Rule.cluster(DESCRIBE_CONFIGS), QuotaRoutes::list, "after", "limit"),
        Route.of("PATCH", QUOTAS, change, QuotaRoutes::alter, "dryRun"),
        Route.of(
            "DELETE", QUOTAS, change, QuotaRoutes::delete, "user", "clientId", "ip", "dryRun"));
  }

  private static ApiResponse list(Call call) {
    List<Quota> quotas =
        Await.read(call.admin().security().quotas(call.caller())).entrySet().stream()
            .map(Quota::of)
            .toList();
    return ApiResponse.ok(Page.byName(call, quotas, Quota::cursor));
  }

  private static ApiResponse alter(Call call) {
    JsonBody body = call.json("user", "clientId", "ip", "limits");
    QuotaEntity entity =
        new QuotaEntity(name(body.get("user")), name(body.get("clientId")), name(body.get("ip")));
    JsonBody limits = body.get("limits");
    limits.object(Arrays.stream(QuotaKind.values()).map(QuotaKind::key).toArray(String[]::new));
    Map<QuotaKind, Double> set = new EnumMap<>(QuotaKind.class);
    Set<QuotaKind> removed = EnumSet.noneOf(QuotaKind.class);
    for (QuotaKind kind : QuotaKind.values()) {
      JsonBody rate = limits.get(kind.key());
      if (rate.isPresent()) {
        set.put(kind, rate.positiveNumber());
      } else if (rate.isNull()) {
        removed.add(kind);
      }
    }
    if (set.isEmpty() && removed.isEmpty()) {
      throw limits.invalid("must set or remove at least one limit");
    }
    return Change.of(
        call,
        call.admin()
            .security()
            .alterQuotas(call.caller(), named(entity), set, removed, call.isDryRun()),
        "the quota of " + describe(entity),
        "changed");
  }

  private static @Nullable String name(JsonBody field) {
    return field.isPresent() ? field.string() : null;
  }

  private static ApiResponse delete(Call call) {
    QuotaEntity entity =
        named(new QuotaEntity(call.query("user"), call.query("clientId"), call.query("ip")));
    Map<QuotaKind, Double> limits =
        Await.read(call.admin().security().quotas(call.caller())).get(entity);
    if (limits == null) {
      throw new Problem(404, "unknown-quota", "there is no quota of " + describe(entity));
    }
    return Change.of(
        call,
        call.admin()
            .security()
            .alterQuotas(call.caller(), entity, Map.of(), limits.keySet(), call.isDryRun()),
        "the quota of " + describe(entity),
        "removed");
  }

  private static QuotaEntity named(QuotaEntity entity) {
    if (entity.user() == null && entity.clientId() == null && entity.ip() == null) {
      throw Problem.invalid("user", "is required, unless clientId or ip is given");
    }
    return entity;
  }

  private static String describe(QuotaEntity entity) {
    List<String> parts = new ArrayList<>();
    describe("user", entity.user(), parts);
    describe("client id", entity.clientId(), parts);
    describe("address", entity.ip(), parts);
    return String.join(" with ", parts);
  }

  private static void describe(String kind, @Nullable String name, List<String> parts) {
    if (name != null) {
      parts.add(
          name.equals(QuotaEntity.DEFAULT)
              ? "the default " + kind
              : kind + " " + Problem.quote(name));
    }
  }
}
