package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.mirror.MirrorException;
import io.floe.api.mirror.MirrorPlan;
import io.floe.api.mirror.MirrorStatus;
import io.floe.api.mirror.MirrorVerification;
import io.floe.api.mirror.Mirrors;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorSpec;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The mirrors, which copy the topics of other clusters.
public final class MirrorRoutes {
  private static final String ALL = "/v1/mirrors";
  private static final String ONE = ALL + "/{mirror}";
  private static final List<String> SPEC_FIELDS =
      List.of("source", "sourceProfile", "topics", "exclude", "groups", "acls", "rateBytes");

  private MirrorRoutes() {}

  public static List<Route> all() {
    return List.of(
        Route.of("GET", ALL, Rule.cluster(DESCRIBE), MirrorRoutes::list, "after", "limit"),
        Route.of(
            "GET",
            ONE,
            Rule.cluster(DESCRIBE),
            call -> ApiResponse.ok(await(call, mirrors(call).status(call.caller(), name(call))))),
        change("POST", ALL, "create-mirror", MirrorRoutes::create),
        change("PATCH", ONE, "alter-mirror", MirrorRoutes::alter),
        change("DELETE", ONE, "delete-mirror", MirrorRoutes::delete),
        change("POST", ONE + "/pause", "pause-mirror", call -> setPaused(call, true)),
        change("POST", ONE + "/resume", "resume-mirror", call -> setPaused(call, false)),
        change(
            "POST",
            ONE + "/promote",
            "promote-mirror",
            call ->
                ApiResponse.ok(
                    await(
                        call,
                        mirrors(call)
                            .promote(call.caller(), name(call), topics(call), call.isDryRun())))),
        change(
            "POST",
            ONE + "/failover",
            "failover-mirror",
            call ->
                ApiResponse.ok(
                    await(
                        call,
                        mirrors(call)
                            .failover(call.caller(), name(call), topics(call), call.isDryRun())))),
        change("POST", ONE + "/verifications", "verify-mirror", MirrorRoutes::verify),
        Route.of(
            "GET",
            ONE + "/verifications/{run}",
            Rule.superUser("verify-mirror"),
            MirrorRoutes::verification));
  }

  private static Route change(
      String method, String template, String operation, Route.Handler handler) {
    return Route.of(method, template, Rule.superUser(operation), handler, "dryRun");
  }

  private static ApiResponse list(Call call) {
    return ApiResponse.ok(
        Page.byName(call, await(call, mirrors(call).list(call.caller())), MirrorStatus::name));
  }

  private static ApiResponse create(Call call) {
    JsonBody body =
        call.json(Stream.concat(Stream.of("name"), SPEC_FIELDS.stream()).toArray(String[]::new));
    String name = body.get("name").string();
    MirrorSpec spec =
        spec(body, MirrorSpec.of(body.get("source").string(), body.get("topics").string()));
    MirrorPlan plan = await(call, mirrors(call).create(call.caller(), name, spec, call.isDryRun()));
    return plan.dryRun()
        ? ApiResponse.ok(plan)
        : ApiResponse.json(201, plan).withHeader("Location", ALL + "/" + name);
  }

  private static ApiResponse alter(Call call) {
    JsonBody body = call.json(SPEC_FIELDS.toArray(String[]::new));
    boolean isDryRun = call.isDryRun();
    Mirror mirror = call.metadata().mirrors().mirrors().get(name(call));
    // A wrong field is named before an unknown mirror.
    MirrorSpec spec = spec(body, mirror == null ? MirrorSpec.of("", "") : mirror.spec());
    return ApiResponse.ok(
        await(call, mirrors(call).alter(call.caller(), name(call), spec, isDryRun)));
  }

  private static MirrorSpec spec(JsonBody body, MirrorSpec before) {
    JsonBody acls = body.get("acls");
    JsonBody rate = body.get("rateBytes");
    return new MirrorSpec(
        text(body.get("source"), before.source()),
        optional(body.get("sourceProfile"), before.profile()),
        text(body.get("topics"), before.topics()),
        optional(body.get("exclude"), before.exclude()),
        text(body.get("groups"), before.groups()),
        acls.isPresent() ? acls.flag() : before.copiesAcls(),
        rate.isPresent() ? rate.number(0, Long.MAX_VALUE) : before.rateBytes());
  }

  private static String text(JsonBody field, String before) {
    return field.isPresent() ? field.string() : before;
  }

  /// An empty text removes the value.
  private static @Nullable String optional(JsonBody field, @Nullable String before) {
    String text = text(field, Objects.toString(before, ""));
    return text.isEmpty() ? null : text;
  }

  private static ApiResponse delete(Call call) {
    call.requireNoBody();
    return Change.of(
        call,
        translated(mirrors(call).delete(call.caller(), name(call), call.isDryRun())),
        "mirror " + name(call),
        "deleted");
  }

  private static ApiResponse setPaused(Call call, boolean isPaused) {
    List<String> topics = topics(call);
    return Change.of(
        call,
        translated(
            mirrors(call).setPaused(call.caller(), name(call), topics, isPaused, call.isDryRun())),
        (topics.isEmpty() ? "" : "the copy of " + String.join(", ", topics) + " in ")
            + "mirror "
            + name(call),
        isPaused ? "paused" : "resumed");
  }

  private static ApiResponse verify(Call call) {
    MirrorVerification run =
        await(
            call,
            mirrors(call)
                .startVerification(call.caller(), name(call), topics(call), call.isDryRun()));
    return call.isDryRun()
        ? Change.done(call, "mirror " + name(call), "verified")
        : Change.accepted("%s/%s/verifications/%s".formatted(ALL, name(call), run.id()), run);
  }

  private static ApiResponse verification(Call call) {
    VerificationId id = VerificationId.of(call);
    return call.on(
        id.owner(),
        _ ->
            ApiResponse.ok(
                await(call, mirrors(call).verification(call.caller(), name(call), id.run()))));
  }

  private static String name(Call call) {
    return call.path("mirror");
  }

  private static List<String> topics(Call call) {
    JsonBody topics = call.optionalJson("topics").get("topics");
    return topics.isPresent()
        ? topics.elements(MirrorLimits.TOPICS_MAX).stream().map(JsonBody::string).toList()
        : List.of();
  }

  private static Mirrors mirrors(Call call) {
    Mirrors mirrors = call.node().mirrors();
    if (mirrors == null) {
      throw Problem.unavailable("this node runs without floe-mirror");
    }
    return mirrors;
  }

  private static <T> T await(Call call, CompletionStage<T> stage) {
    return call.request().method().equals("GET") || call.isDryRun()
        ? Await.read(translated(stage))
        : Await.change(translated(stage));
  }

  private static <T> CompletionStage<T> translated(CompletionStage<T> stage) {
    return stage.exceptionallyCompose(
        failure -> {
          Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
          return CompletableFuture.failedStage(
              cause instanceof MirrorException refused ? problem(refused) : failure);
        });
  }

  private static Problem problem(MirrorException refused) {
    int status =
        switch (refused.reason()) {
          case INVALID_MIRROR -> 400;
          case UNKNOWN_MIRROR, UNKNOWN_TOPIC, UNKNOWN_VERIFICATION -> 404;
          case CONFLICT -> 409;
          case SOURCE_UNUSABLE -> 502;
          case UNAVAILABLE -> 503;
        };
    return new Problem(
        status,
        refused.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'),
        refused.getMessage());
  }
}
