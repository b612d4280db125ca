package io.floe.http.rest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.security.Access;
import io.floe.api.security.Audit;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One request as its handler sees it. A method throws a [Problem] that names what is wrong.
public final class Call {
  private final Api api;
  private final ApiRequest request;
  private final Rule rule;
  private final Map<String, String> variables;
  private final Map<String, List<String>> query;
  private final boolean isForwarded;

  Call(
      Api api,
      ApiRequest request,
      Rule rule,
      Map<String, String> variables,
      Map<String, List<String>> query,
      boolean isForwarded) {
    this.api = api;
    this.request = request;
    this.rule = rule;
    this.variables = variables;
    this.query = query;
    this.isForwarded = isForwarded;
  }

  /// This request with the node's own rights, for state of which the client's right is already
  /// checked, or which the response does not show.
  public Call asMember() {
    ApiRequest own =
        new ApiRequest(
            Caller.MEMBER, request.method(), request.target(), request.mediaType(), request.body());
    return new Call(api, own, Rule.ANY_CALLER, variables, query, isForwarded);
  }

  public ApiRequest request() {
    return request;
  }

  public Caller caller() {
    return request.caller();
  }

  /// The client's login, for a route that is never forwarded.
  public ClientLogin login() {
    return Objects.requireNonNull(request.login());
  }

  public Access access() {
    return api.security().access();
  }

  public Audit audit() {
    return api.security().audit();
  }

  /// Checks the rule of the route. A handler that has waited calls it again.
  public void authorize() {
    if (access().isOn()) {
      rule.check(this);
    }
  }

  /// Requires a right besides that of the route's rule.
  public void require(AclOperation operation, Resource resource) {
    access().require(caller(), operation, resource);
  }

  /// Whether the caller has a right, for filtering a response.
  public boolean may(AclOperation operation, Resource resource) {
    return access().allows(caller(), operation, resource);
  }

  /// Whether a response may name a topic.
  public boolean maySee(String topic) {
    return may(AclOperation.DESCRIBE, Resource.topic(topic));
  }

  /// Refuses the request while the caller is over a quota.
  public void requireWithin(QuotaKind quota) {
    Throttle.requireWithin(api.security().quotas(), caller(), quota);
  }

  public void charge(QuotaKind quota, long amount) {
    api.security().quotas().charge(caller(), quota, amount);
  }

  /// The node that answers.
  public LogService node() {
    return api.node();
  }

  public NodeId self() {
    return node().log().nodeId();
  }

  public Admin admin() {
    return node().admin();
  }

  public MetadataState metadata() {
    return node().log().metadata();
  }

  /// A variable of the route's template.
  public String path(String name) {
    return Objects.requireNonNull(variables.get(name), name);
  }

  /// The topic that the variable `topic` names.
  public TopicRecord topic() {
    TopicRecord topic = metadata().topic(path("topic"));
    if (topic == null) {
      throw Problem.unknown("topic", path("topic"));
    }
    return topic;
  }

  /// The registered node that the variable `node` names.
  public NodeId registeredNode() {
    NodeId id = new NodeId((int) pathNumber("node", 0, Integer.MAX_VALUE));
    if (metadata().node(id) == null) {
      throw Problem.unknown("node", id);
    }
    return id;
  }

  public long pathNumber(String name, long min, long max) {
    return number(name, path(name), min, max);
  }

  public @Nullable String query(String name) {
    return query.containsKey(name) ? query.get(name).getFirst() : null;
  }

  /// All values of a parameter that may be repeated.
  public List<String> queries(String name) {
    return query.getOrDefault(name, List.of());
  }

  public long queryNumber(String name, long min, long max, long absent) {
    String text = query(name);
    return text == null ? absent : number(name, text, min, max);
  }

  /// A parameter without a value is true, and an absent one false.
  public boolean queryFlag(String name) {
    String text = Objects.requireNonNullElse(query(name), "false");
    return switch (text) {
      case "true", "" -> true;
      case "false" -> false;
      default -> throw Problem.invalid(name, "must be true or false, not " + Problem.quote(text));
    };
  }

  public boolean isDryRun() {
    return queryFlag("dryRun");
  }

  /// The body, which must be a JSON object with no other fields than these.
  public JsonBody json(String... fields) {
    requireJson();
    return JsonBody.of(Json.parse(request.body()), "", fields);
  }

  /// Like [#json], for a body with a password or token. An error quotes none of its values.
  public JsonBody secretJson(String... fields) {
    requireJson();
    return JsonBody.ofSecrets(Json.parseSecrets(request.body()), fields);
  }

  private void requireJson() {
    if (!request.mediaType().equals(Json.MEDIA_TYPE)) {
      throw new Problem(
              415,
              "unsupported-media-type",
              "Content-Type must be "
                  + Json.MEDIA_TYPE
                  + ", not "
                  + Problem.quote(request.mediaType()))
          .with("field", "Content-Type");
    }
  }

  /// Like [#json], but a request without a body counts as an empty object.
  public JsonBody optionalJson(String... fields) {
    return request.body().length == 0
        ? JsonBody.of(JsonNodeFactory.instance.objectNode(), "", fields)
        : json(fields);
  }

  /// Refuses a body other than `{}`, so that `dryRun` in the wrong place deletes nothing.
  public void requireNoBody() {
    optionalJson();
  }

  /// Runs `handler` on `owner`: here, or by forwarding this request to it.
  public ApiResponse on(NodeId owner, Route.Handler handler) {
    if (owner.equals(self())) {
      return handler.handle(this);
    }
    if (isForwarded) {
      // Two nodes with different metadata would pass it back and forth.
      throw Problem.unavailable("the request now belongs to node " + owner + "; send it again");
    }
    return Await.change(api.send(owner, request, Await.TIMEOUT.minusSeconds(1)));
  }

  /// Sends another request to any node, this one included. The stage never fails: a node that does
  /// not answer in time gives a response with status 503 or 504.
  public CompletableFuture<ApiResponse> send(NodeId node, ApiRequest other, Duration timeout) {
    return api.send(node, other, timeout);
  }

  private static long number(String name, String text, long min, long max) {
    try {
      long value = Long.parseLong(text);
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException _) {
      // The message below covers it.
    }
    throw Problem.invalid(
        name, "must be an integer from %d to %d, not %s".formatted(min, max, Problem.quote(text)));
  }
}
