package io.floe.gateway.kafka.admin;

import static io.floe.model.security.SecurityRules.quoted;
import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;
import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT;
import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_EXACT;
import static org.apache.kafka.common.requests.DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED;

import io.floe.api.admin.Admin;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.security.IpAddresses;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;

/// DescribeClientQuotas and AlterClientQuotas. The protocol names a default entity with null, and
/// the model with [QuotaEntity#DEFAULT].
///
/// Thread-safety: any thread.
public final class QuotaRequests {
  private final Admin admin;

  public QuotaRequests(Admin admin) {
    this.admin = admin;
  }

  public void describe(Call<DescribeClientQuotasRequest> call) {
    Predicate<Map<String, String>> filter = filter(call.request().data());
    call.answerWhen(
        admin.security().quotas(call.caller()),
        quotas -> {
          List<DescribeClientQuotasResponseData.EntryData> entries = new ArrayList<>();
          quotas.forEach(
              (entity, values) -> {
                Map<String, String> names = namesByType(entity);
                if (filter.test(names)) {
                  entries.add(described(names, values));
                }
              });
          return new DescribeClientQuotasResponse(
              new DescribeClientQuotasResponseData().setEntries(entries));
        });
  }

  /// An entity matches if it has every component; a strict filter also allows it no other.
  private static Predicate<Map<String, String>> filter(DescribeClientQuotasRequestData request) {
    Map<String, Predicate<String>> byType = new HashMap<>();
    for (ComponentData component : request.components()) {
      String type = component.entityType();
      if (type.isEmpty()) {
        throw new InvalidRequestException("the entity type is empty");
      }
      if (!ClientQuotaEntity.isValidEntityType(type)) {
        throw new UnsupportedVersionException(unknownType(type));
      }
      if (byType.put(type, nameFilter(component)) != null) {
        throw new InvalidRequestException("the filter names the entity type " + type + " twice");
      }
    }
    if (byType.containsKey(IP) && byType.size() > 1) {
      throw new InvalidRequestException("a filter cannot combine ip with user or client-id");
    }
    return names ->
        (!request.strict() || names.size() == byType.size())
            && byType.entrySet().stream()
                .allMatch(
                    wanted -> {
                      String name = names.get(wanted.getKey());
                      return name != null && wanted.getValue().test(name);
                    });
  }

  private static Predicate<String> nameFilter(ComponentData component) {
    String match = component.match();
    Predicate<String> filter =
        switch (component.matchType()) {
          case MATCH_TYPE_EXACT -> {
            String wanted = match == null ? null : stored(component.entityType(), match);
            yield name -> name.equals(wanted) && !name.equals(QuotaEntity.DEFAULT);
          }
          case MATCH_TYPE_DEFAULT -> QuotaEntity.DEFAULT::equals;
          case MATCH_TYPE_SPECIFIED -> _ -> true;
          default ->
              throw new InvalidRequestException("unknown match type " + component.matchType());
        };
    if ((match != null) != (component.matchType() == MATCH_TYPE_EXACT)) {
      throw new InvalidRequestException("an exact match needs a name, and other matches take none");
    }
    return filter;
  }

  private static String stored(String type, String name) {
    return type.equals(IP) ? IpAddresses.canonical(name) : name;
  }

  private static String unknownType(String type) {
    return "an entity type is user, client-id or ip, not " + quoted(type);
  }

  private static Map<String, String> namesByType(QuotaEntity entity) {
    Map<String, String> names = new LinkedHashMap<>();
    if (entity.user() != null) {
      names.put(USER, entity.user());
    }
    if (entity.clientId() != null) {
      names.put(CLIENT_ID, entity.clientId());
    }
    if (entity.ip() != null) {
      names.put(IP, entity.ip());
    }
    return names;
  }

  private static DescribeClientQuotasResponseData.EntryData described(
      Map<String, String> names, Map<QuotaKind, Double> values) {
    var entry = new DescribeClientQuotasResponseData.EntryData();
    for (Map.Entry<String, String> name : names.entrySet()) {
      var part = new DescribeClientQuotasResponseData.EntityData().setEntityType(name.getKey());
      boolean isDefault = name.getValue().equals(QuotaEntity.DEFAULT);
      entry.entity().add(part.setEntityName(isDefault ? null : name.getValue()));
    }
    for (Map.Entry<QuotaKind, Double> value : values.entrySet()) {
      var quota = new DescribeClientQuotasResponseData.ValueData().setKey(value.getKey().key());
      entry.values().add(quota.setValue(value.getValue()));
    }
    return entry;
  }

  /// An entity that the request names twice is not changed.
  public void alter(Call<AlterClientQuotasRequest> call) {
    List<AlterClientQuotasRequestData.EntryData> entries = call.request().data().entries();
    Map<String, Integer> times = new HashMap<>();
    entries.forEach(entry -> times.merge(identity(entry), 1, Integer::sum));
    SecurityChanges changes = new SecurityChanges(Errors.INVALID_REQUEST);
    List<CompletableFuture<AlterClientQuotasResponseData.EntryData>> results = new ArrayList<>();
    for (AlterClientQuotasRequestData.EntryData entry : entries) {
      CompletableFuture<ApiError> outcome;
      try {
        QuotaEntity entity = entity(entry);
        outcome =
            times.getOrDefault(identity(entry), 0) > 1
                ? Outcomes.refused(Errors.INVALID_REQUEST, "the request names this entity twice")
                : alter(call, changes, entity, entry.ops());
      } catch (InvalidRequestException invalid) {
        outcome = CompletableFuture.completedFuture(ApiError.fromThrowable(invalid));
      }
      results.add(outcome.thenApply(error -> result(entry, error)));
    }
    call.answerWhenAll(
        results,
        all -> new AlterClientQuotasResponse(new AlterClientQuotasResponseData().setEntries(all)));
  }

  /// Equal for entries of the same entity, even an invalid one.
  private static String identity(AlterClientQuotasRequestData.EntryData entry) {
    return entry.entity().stream().map(Object::toString).sorted().toList().toString();
  }

  private CompletableFuture<ApiError> alter(
      Call<AlterClientQuotasRequest> call,
      SecurityChanges changes,
      QuotaEntity entity,
      List<OpData> operations) {
    Map<QuotaKind, Double> set = new EnumMap<>(QuotaKind.class);
    Set<QuotaKind> removed = EnumSet.noneOf(QuotaKind.class);
    for (OpData operation : operations) {
      QuotaKind kind = QuotaKind.named(operation.key());
      if (kind == null && operation.remove()) {
        // As in Kafka: tools that keep quotas as declared remove every key that is not declared.
        continue;
      }
      if (kind == null) {
        throw new InvalidRequestException(QuotaKind.unknownKeyProblem(operation.key()));
      }
      if (set.containsKey(kind) || removed.contains(kind)) {
        throw new InvalidRequestException(kind.key() + " is changed twice");
      }
      if (operation.remove()) {
        removed.add(kind);
      } else {
        set.put(kind, operation.value());
      }
    }
    boolean validateOnly = call.request().validateOnly();
    return changes.run(
        () -> admin.security().alterQuotas(call.caller(), entity, set, removed, validateOnly));
  }

  private static QuotaEntity entity(AlterClientQuotasRequestData.EntryData entry) {
    Map<String, String> names = new HashMap<>();
    for (AlterClientQuotasRequestData.EntityData part : entry.entity()) {
      String type = part.entityType();
      String name = part.entityName();
      if (!ClientQuotaEntity.isValidEntityType(type)) {
        throw new InvalidRequestException(unknownType(type));
      }
      if (name != null && name.isEmpty()) {
        throw new InvalidRequestException("the name of the " + type + " is empty");
      }
      if (names.put(type, name == null ? QuotaEntity.DEFAULT : stored(type, name)) != null) {
        throw new InvalidRequestException("the entity names the type " + type + " twice");
      }
    }
    return new QuotaEntity(names.get(USER), names.get(CLIENT_ID), names.get(IP));
  }

  private static AlterClientQuotasResponseData.EntryData result(
      AlterClientQuotasRequestData.EntryData asked, ApiError error) {
    var result = new AlterClientQuotasResponseData.EntryData();
    for (AlterClientQuotasRequestData.EntityData part : asked.entity()) {
      var named = new AlterClientQuotasResponseData.EntityData().setEntityType(part.entityType());
      result.entity().add(named.setEntityName(part.entityName()));
    }
    return result.setErrorCode(error.error().code()).setErrorMessage(error.message());
  }
}
